import { post } from '../lib/api.js';
import { toast, toastMirrorWarnings } from './dialogs.js';

/** Returns a function that posts a change, announces its success, reloads the queries and returns the response. */
export const changeAndReload = (...queries) => async (path, body, message) => {
  const result = await post(path, body);
  toast(message);
  toastMirrorWarnings(result?.mirrorWarnings);
  queries.forEach((query) => query.reload());
  return result;
};
