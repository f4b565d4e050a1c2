import { session } from '../../lib/api.js';
import { href } from '../../lib/router.js';

export const link = (path, params) => href('files', { path, ...params });

export const parentOf = (path) => path.slice(0, path.lastIndexOf('/'));

export const nameOf = (path) => path.slice(path.lastIndexOf('/') + 1);

/** Returns `{ path, title }` for each step to a path. Only the user's home and the snapshots have a title. */
export function ancestors(path) {
  const home = `/home/${session.get().user}`;
  const { names, snapshots } = locate(path);
  const titles = new Map([[home, 'My files'], [snapshots, 'Snapshots']]);
  return names
    .map((_, depth) => `/${names.slice(0, depth + 1).join('/')}`)
    .slice(isWithin(path, home) ? 1 : 0)
    .map((step) => ({ path: step, title: titles.get(step) }));
}

/** Returns whether a path is `folder` or lies below it. */
export const isWithin = (path, folder) => `${path}/`.startsWith(`${folder}/`);

/** Splits a path. For one inside a snapshot, `livePath` is its counterpart among the current files. */
export function locate(text) {
  const names = text.split('/').filter(Boolean);
  const path = `/${names.join('/')}`;
  const root = `/${names[0]}`;
  const inSnapshots = names[1] === '.snapshots';
  return {
    path,
    names,
    namespace: names[0],
    root,
    snapshots: `${root}/.snapshots`,
    inSnapshots,
    snapshot: inSnapshots ? names[2] : undefined,
    livePath: inSnapshots ? [root, ...names.slice(3)].join('/') : path,
  };
}
