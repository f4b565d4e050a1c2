import { post } from '../lib/api.js';
import { toast } from './dialogs.js';

/** Returns a function that posts a change, announces its success and reloads the queries. */
export const changeAndReload = (...queries) => async (path, body, message) => {
  await post(path, body);
  toast(message);
  queries.forEach((query) => query.reload());
};
