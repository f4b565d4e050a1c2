// The requests of an upload. Each function takes items of the queue and returns the changes for each of them.
import { ApiError, post, upload } from '../../lib/api.js';
import { withQuery } from '../../lib/router.js';

/** The unit in which files are hashed and sent. The server hashes the same pieces. */
export const PIECE_BYTES = 16 << 20;

const TEMPORARY_STATUSES = [0, 502, 503, 504];
const TEMPORARY_CODES = ['SESSION_LOST', 'NOT_ENOUGH_REPLICAS'];
const MAX_OUTAGE_MILLIS = 3_600_000;
const MAX_BACKOFF_MILLIS = 8000;
const STALL_MILLIS = 100_000;

const unreadable = () => new Error('The file has changed or cannot be read. Add it again.');

/** Returns the destination of an item. Its `copy` is the number that "Keep both" adds to the name. */
export function pathOf({ folder, name, copy }) {
  return `${folder}/${copy ? name.replace(/(?<=[^/])(\.tar)?(\.[^./]*)?$/, (end) => ` (${copy})${end}`) : name}`;
}

const read = (file, start = 0) =>
  file.slice(start, start + PIECE_BYTES).arrayBuffer().catch(() => Promise.reject(unreadable()));

async function digest(data) {
  const hash = new Uint8Array(await crypto.subtle.digest('SHA-256', data));
  return Array.from(hash, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** Repeats a request while the network, the console or the cluster is down, or the connection is silent. */
async function persist(task, request) {
  const start = Date.now();
  for (let attempt = 0; ; attempt++) {
    const stalled = new AbortController();
    let timer;
    const alive = () => {
      clearTimeout(timer);
      timer = setTimeout(() => stalled.abort(), STALL_MILLIS);
    };
    try {
      alive();
      const reply = await request({ signal: AbortSignal.any([task.signal, stalled.signal]), alive, attempt });
      task.report({ outage: undefined });
      return reply;
    } catch (error) {
      task.signal.throwIfAborted();
      const failure = stalled.signal.aborted ? new ApiError(0, { message: 'The console is not responding' }) : error;
      const temporary = TEMPORARY_STATUSES.includes(failure.status) || TEMPORARY_CODES.includes(failure.code);
      if (!temporary || Date.now() - start > MAX_OUTAGE_MILLIS) throw failure;
      task.report({ outage: failure, finishing: false });
    } finally {
      clearTimeout(timer);
    }
    await new Promise((resolve) => setTimeout(resolve, Math.min(250 * 2 ** attempt, MAX_BACKOFF_MILLIS)));
  }
}

function plan(task, items, offset) {
  const files = items.map((item) => ({ path: pathOf(item), size: item.size, offset }));
  return persist(task, ({ signal }) => post('/api/files/upload-plan', { files }, signal));
}

/** Compares content, because sizes and times can be equal for different files. */
async function isIdentical(task, item, first) {
  let piece = first;
  for (let offset = 0; piece?.digest && piece.status.versionId === first.status.versionId; ) {
    if (piece.digest !== (await digest(await read(item.file, offset)))) return false;
    offset += PIECE_BYTES;
    if (offset >= item.size) return true;
    [piece] = (await plan(task, [item], offset)).existing;
  }
  return false;
}

/** Finds the files whose names are taken. */
export async function check(items, task) {
  const { existing, versioned, linked } = await plan(task, items, 0);
  async function decide(item, found) {
    if (!found) return { state: 'queued', replace: undefined };
    if (found.status.versionId === item.replace) return { state: 'queued' };
    // After a lost response, the file is this upload's own.
    if (await isIdentical(task, item, found)) return { state: item.attempts ? 'done' : 'identical' };
    if (item.copy) return { state: 'again', copy: item.copy + 1 };
    return { state: 'conflict', existing: found.status, versioned, linked: linked.includes(found.status.path) };
  }
  const failed = (error) => ({ state: 'failed', error });
  return Promise.all(items.map((item, i) => decide(item, existing[i]).catch(failed)));
}

/** Creates folders and small files. */
export async function sendBatch(items, task) {
  const contents = await Promise.all(items.map(({ file }) => read(file ?? new Blob()).catch(() => null)));
  const readable = items.filter((item, i) => contents[i]?.byteLength === item.size);
  const entries = readable.map((item) => ({
    path: pathOf(item),
    directory: !item.file,
    size: item.size,
    modified: item.file?.lastModified ?? 0,
    replace: item.replace ?? '',
  }));
  const keepLinks = readable.every((item) => item.keepLinks || !item.replace);
  const manifest = new Blob([JSON.stringify({ entries })]);
  const body = new Blob([manifest, ...readable.map((item) => contents[items.indexOf(item)])]);
  const outcomes = await persist(task, ({ signal, alive }) =>
    upload('/api/files/upload-batch', { manifest: manifest.size, keepLinks }, body, {
      signal,
      onProgress(sent) {
        alive();
        task.report({ share: sent / body.size, finishing: sent === body.size });
      },
    }));
  return items.map((item) => {
    const outcome = outcomes[readable.indexOf(item)];
    if (!outcome) return { state: 'failed', error: unreadable() };
    if (!['CREATED', 'EXISTED'].includes(outcome.code)) return { state: 'failed', error: new ApiError(409, outcome) };
    return { state: 'done', created: outcome.code === 'CREATED' };
  });
}

/**
 * Sends a large file, continuing any earlier attempt. Its tag is a digest of the whole content, and each piece is
 * verified again before it is sent, so the data of two different files is never joined.
 */
export async function sendPieces([item], task) {
  const { file, size, replace, keepLinks } = item;
  const digests = [];
  for (let offset = 0; offset < size; offset += PIECE_BYTES) {
    task.signal.throwIfAborted();
    digests.push(await digest(await read(file, offset)));
  }
  item.tag = `console:${await digest(new TextEncoder().encode(digests.join()))}`;
  const params = { path: pathOf(item), tag: item.tag, size, modified: file.lastModified, replace, keepLinks };

  // After a failure, a request without data asks how much has arrived.
  const send = (offset, data) => persist(task, ({ signal, alive, attempt }) =>
    upload('/api/files/upload', { ...params, offset }, attempt ? null : data, {
      signal,
      onProgress(sent) {
        alive();
        task.report({ share: (offset + sent) / size, finishing: offset + sent === size });
      },
    }));
  let { position } = await send(0, null);
  while (position !== undefined) {
    const offset = position;
    const index = Math.floor(offset / PIECE_BYTES);
    task.report({ share: offset / size });
    const piece = await read(file, index * PIECE_BYTES);
    if ((await digest(piece)) !== digests[index]) throw unreadable();
    ({ position } = await send(offset, new Blob([new Uint8Array(piece, offset % PIECE_BYTES)])));
    if (position < offset) throw new ApiError(409, { code: 'STALE', message: 'The uploaded part was discarded' });
  }
  return [{ state: 'done' }];
}

/** Frees the space of a partial upload. If this fails, the server does so within a day. */
export function discard(item) {
  if (item.tag) post(withQuery('/api/files/upload-discard', { path: pathOf(item), tag: item.tag })).catch(() => {});
  item.tag = undefined;
}
