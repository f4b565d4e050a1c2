// The upload queue, which continues while the user visits other pages of the console.
//
// An item is a file, or a folder if it has no `file`. Its `name` is its path below the `folder` that it was dropped on.
// It is 'queued' between requests and 'active' during one; 'again' means that its name must be checked once more.
import { createStore } from '../../lib/store.js';
import { parentOf } from './paths.js';
import { check, discard, pathOf, PIECE_BYTES, sendBatch, sendPieces } from './upload-requests.js';

const SMALL_BYTES = 1 << 20;
const BATCH_BYTES = 2 << 20;
const BATCH_ITEMS = 256;
const MAX_ATTEMPTS = 3;
const RENDER_MILLIS = 100;
const RELOAD_MILLIS = 1000;
const RACES = ['ALREADY_EXISTS', 'VERSION_CONFLICT', 'STALE'];

export const UNFINISHED = ['conflict', 'active', 'queued', 'again'];

/** `{ items, checking }`, where `checking` counts the additions that may still find conflicts. */
export const queue = createStore({ items: [], checking: 0 });

const completions = new EventTarget();
const changedFolders = new Set();
let nextKey = 0;

function throttle(millis, action) {
  let timer;
  return () => {
    timer ??= setTimeout(() => {
      timer = undefined;
      action();
    }, millis);
  };
}

const render = throttle(RENDER_MILLIS, () => queue.set(queue.get()));

function announceNow() {
  changedFolders.forEach((folder) => completions.dispatchEvent(new Event(folder)));
  changedFolders.clear();
}

const announce = throttle(RELOAD_MILLIS, announceNow);

function update(items, changes) {
  items.forEach((item) => Object.assign(item, changes));
  render();
}

/** Returns a function that runs at most `count` jobs at a time, in order. */
function lanes(count) {
  const waiting = [];
  let free = count;
  return async (job) => {
    if (free) free--;
    else await new Promise((resolve) => waiting.push(resolve));
    try {
      return await job();
    } finally {
      if (waiting.length) waiting.shift()();
      else free++;
    }
  };
}

// Browsers open six connections per host, and the pages need some of them.
const preparing = lanes(1);
const sending = lanes(3);

/** Splits items by number and by bytes, including those of their paths. */
function batches(items, maxBytes = BATCH_BYTES) {
  const result = [];
  let bytes = Infinity;
  for (const item of items) {
    const cost = Math.min(item.size, PIECE_BYTES) + (pathOf(item).length * maxBytes) / 2 ** 17;
    if (bytes + cost > maxBytes || result.at(-1).length === BATCH_ITEMS) {
      result.push([]);
      bytes = 0;
    }
    result.at(-1).push(item);
    bytes += cost;
  }
  return result;
}

function settle(item, changes) {
  const raced = changes.state === 'failed' && RACES.includes(changes.error.code) && ++item.attempts < MAX_ATTEMPTS;
  update([item], raced ? { state: 'again' } : changes);
  if (item.state !== 'done') return;
  changedFolders.add(parentOf(pathOf(item)));
  announce();
}

/** Applies a request to those of the items that are still queued when a lane is free. */
async function step(lane, candidates, request) {
  const interrupted = await lane(async () => {
    for (const item of candidates.filter(({ state, parent }) => state === 'queued' && parent)) {
      const { state, error } = item.parent;
      if (state !== 'done') update([item], { state: state === 'failed' ? state : 'canceled', error });
    }
    const items = candidates.filter(({ state }) => state === 'queued');
    if (items.length === 0) return [];
    const controller = new AbortController();
    const task = { signal: controller.signal, controller, report: (progress) => update([task], progress) };
    update(items, { state: 'active', task });
    const outcomes = await request(items, task).catch((error) => items.map(() => ({ state: 'failed', error })));
    const remaining = items.filter((item) => item.state === 'active' && item.task === task);
    if (task.signal.aborted) return remaining;
    remaining.forEach((item) => settle(item, outcomes[items.indexOf(item)]));
    return [];
  });
  if (interrupted.length === 0) return;
  update(interrupted, { state: 'queued' }); // another item of their batch was canceled
  await step(lane, interrupted, request);
}

const steps = (lane, groups, request) => Promise.all(groups.map((group) => step(lane, group, request)));

/** Creates the folders, level by level, and finds the conflicts. */
async function prepare(items) {
  const levels = [];
  items.filter(({ file }) => !file).forEach((item) => (levels[item.name.split('/').length] ??= []).push(item));
  for (const level of levels.filter(Boolean)) await steps(preparing, batches(level), sendBatch);
  const created = new Set(items.filter((item) => item.created));
  const files = items.filter(({ file, parent }) => file && !created.has(parent));
  await steps(preparing, batches(files, 4 * PIECE_BYTES), check);
}

async function run(items) {
  update(items, { state: 'queued' });
  queue.get().checking++;
  await prepare(items);
  queue.get().checking--;
  render();
  const files = items.filter(({ state, file }) => file && state === 'queued');
  await Promise.all([
    steps(sending, batches(files.filter(({ size }) => size <= SMALL_BYTES)), sendBatch),
    steps(sending, files.filter(({ size }) => size > SMALL_BYTES).map((item) => [item]), sendPieces),
  ]);
  announceNow();
  const again = items.filter(({ state }) => state === 'again');
  if (again.length) await run(again);
}

/**
 * Uploads entries into a folder. An entry is `{ name, file }`, without `file` for a folder, and with an `error` if it
 * could not be read. The folders that names imply are created too.
 */
export function enqueue(folder, entries) {
  const added = [];
  const folders = new Map();
  function add({ name, file, error }) {
    if (!file && folders.has(name)) return folders.get(name);
    const parent = name.includes('/') ? add({ name: parentOf(name) }) : undefined;
    const item = { key: nextKey++, folder, name, file, parent, size: file?.size ?? 0, attempts: 0, error };
    if (error) Object.assign(item, { state: 'failed', unreadable: true });
    if (!file) folders.set(name, item);
    added.push(item);
    return item;
  }
  entries.forEach(add);
  run(added.filter(({ error }) => !error));
  queue.set({ ...queue.get(), items: queue.get().items.concat(added) });
}

/** Calls `listener` after uploads into a folder. Returns a function that unsubscribes. */
export function onUploaded(folder, listener) {
  completions.addEventListener(folder, listener);
  return () => completions.removeEventListener(folder, listener);
}

export function replace(items, keepLinks = false) {
  items.forEach((item) => Object.assign(item, { replace: item.existing.versionId, keepLinks, attempts: 0 }));
  run(items);
}

export function keepBoth(items) {
  update(items, { copy: 2, replace: undefined, attempts: 0 });
  run(items);
}

/** Repeats items, together with the folders that they need. */
export function retry(items) {
  const all = new Set(items);
  all.forEach(({ parent }) => ['failed', 'canceled'].includes(parent?.state) && all.add(parent));
  update([...all], { attempts: 0 });
  run([...all]);
}

/** After the last byte, the server stores a file even if the browser disconnects. */
export const canCancel = ({ state, task }) => UNFINISHED.includes(state) && !(state === 'active' && task.finishing);

function stop(item) {
  if (item.state === 'active') item.task.controller.abort();
  update([item], { state: item.state === 'conflict' ? 'skipped' : 'canceled' });
}

export function cancel(items) {
  for (const item of items.filter(canCancel)) {
    stop(item);
    discard(item);
  }
}

/** Stops and forgets all uploads. Their stored parts remain, so that they can be resumed. */
export function clear() {
  queue.get().items.filter(({ state }) => UNFINISHED.includes(state)).forEach(stop);
  queue.set({ ...queue.get(), items: [] });
}

addEventListener('beforeunload', (event) => {
  if (queue.get().items.some(({ state }) => UNFINISHED.includes(state))) event.preventDefault();
});
