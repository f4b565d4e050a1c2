import { href } from '../../lib/router.js';

export const link = (path, params) => href('files', { path, ...params });

export const parentOf = (path) => path.slice(0, path.lastIndexOf('/'));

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
