import { download } from '../../lib/api.js';
import { toastError } from '../../ui/dialogs.js';

/** Downloads files and folders, given by their absolute paths, as one ZIP archive. */
export const downloadZip = (paths) => download('/api/files/zip', {}, { paths }).catch(toastError);
