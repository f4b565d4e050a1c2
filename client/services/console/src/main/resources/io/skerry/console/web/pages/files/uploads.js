// The upload queue, which continues while the user visits other pages of the console.
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { get, upload } from '../../lib/api.js';
import { bytes, count, plural, relativeTime } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { createStore } from '../../lib/store.js';
import { Button, Meter } from '../../ui/components.js';
import { Icon } from '../../ui/icons.js';
import { RowAction } from './controls.js';
import { Name, printable } from './names.js';

// Browsers open six connections per host, and the pages need some of them.
const MAX_ACTIVE = 3;
const MAX_SHOWN = 50;
const UNFINISHED = ['conflict', 'active', 'queued'];
const DISPLAY_ORDER = ['conflict', 'active', 'failed', 'queued', 'canceled', 'done'];
const STATE_ICONS = { conflict: ['alert', 'warn'], failed: ['alert', 'danger'], done: ['ok', 'ok'] };

const queue = createStore([]);
const completions = new EventTarget();
let nextKey = 0;

const inState = (...states) => queue.get().filter((item) => states.includes(item.state));

/** Adds files to upload into a folder. */
export function enqueue(folder, files) {
  queue.set([...queue.get(), ...files.map((file) => ({ key: nextKey++, folder, file, state: 'queued' }))]);
  startQueued();
}

/** Calls `listener` after each upload into a folder. Returns a function that unsubscribes. */
export function onUploaded(folder, listener) {
  completions.addEventListener(folder, listener);
  return () => completions.removeEventListener(folder, listener);
}

function update(items, changes) {
  items.forEach((item) => Object.assign(item, changes));
  queue.set(queue.get());
}

function startQueued() {
  inState('queued').slice(0, MAX_ACTIVE - inState('active').length).forEach(run);
}

/** Uploads a file and returns its new state. An item has a `conflict` here only if the user chose to replace it. */
async function send(item, signal) {
  const path = `${item.folder}/${item.file.name}`;
  if (!item.conflict) {
    const plan = await get('/api/files/upload-plan', { path }, signal);
    if (plan.existing) return { state: 'conflict', conflict: plan };
  }
  const params = { path, replace: item.conflict?.existing.versionId };
  await upload('/api/files/upload', params, item.file, { signal, onProgress: (sent) => update([item], { sent }) });
  completions.dispatchEvent(new Event(item.folder));
  return { state: 'done' };
}

async function run(item) {
  const controller = new AbortController();
  update([item], { state: 'active', sent: undefined, controller });
  try {
    update([item], await send(item, controller.signal));
  } catch (error) {
    update([item], { state: controller.signal.aborted ? 'canceled' : 'failed', error, conflict: undefined });
  }
  startQueued();
}

function proceed(items) {
  update(items, { state: 'queued' });
  startQueued();
}

/** After the last byte, the server publishes the file even if the browser disconnects. */
const isFinishing = ({ state, sent, file }) => state === 'active' && sent === file.size;

function cancel(items) {
  update(items.filter((item) => item.state !== 'active'), { state: 'canceled', conflict: undefined });
  items.filter((item) => !isFinishing(item)).forEach((item) => item.controller?.abort());
}

function Conflict({ item }) {
  const { existing, versioned } = item.conflict;
  return html`
    <p>
      ${`Already exists in ${printable(item.folder)} (${bytes(existing.size)}, ${relativeTime(existing.mtime)}). `}
      ${versioned ? 'Replacing it keeps its version history.' : 'This namespace keeps no earlier versions.'}
    </p>
    <div class="row">
      <${Button} small onClick=${() => proceed([item])}>Replace<//>
      <${Button} small onClick=${() => cancel([item])}>Skip<//>
    </div>`;
}

function Progress({ item }) {
  const { state, file, sent = 0, error } = item;
  switch (state) {
    case 'active':
      return html`
        <${Meter} tone="info" label=${printable(file.name)} value=${sent} max=${file.size} />
        ${isFinishing(item) ? 'Finishing' : `${bytes(sent)} of ${bytes(file.size)}`}`;
    case 'conflict':
      return html`<${Conflict} item=${item} />`;
    case 'failed':
      return error.status === 0 ? 'The connection was lost, or the local file could not be read.' : error.message;
    case 'done':
      return `Uploaded ${bytes(file.size)} to ${printable(item.folder)}`;
    default:
      return state === 'queued' ? 'Waiting' : 'Canceled';
  }
}

function Item({ item }) {
  const { state, file: { name } } = item;
  const [icon, tone] = STATE_ICONS[state] ?? ['file', 'neutral'];
  return html`
    <li class="tone-${tone}">
      <${Icon} name=${icon} />
      <div><${Name} text=${name} /><div class="muted small"><${Progress} item=${item} /></div></div>
      ${['queued', 'active'].includes(state) && !isFinishing(item) &&
        html`<${RowAction} icon="close" verb="Cancel" name=${name} onClick=${() => cancel([item])} />`}
      ${['failed', 'canceled'].includes(state) &&
        html`<${RowAction} icon="refresh" verb="Retry" name=${name} onClick=${() => proceed([item])} />`}
    </li>`;
}

function summary() {
  const remaining = inState('active', 'queued').length;
  const conflicts = inState('conflict').length;
  if (remaining) return `Uploading ${plural(remaining, 'file')}`;
  if (conflicts) return `Replace ${plural(conflicts, 'file')}?`;
  return `${count(inState('done').length)} of ${plural(queue.get().length, 'file')} uploaded`;
}

/** Shows the queue. Signing out unmounts it, which cancels the uploads. */
export function UploadPanel() {
  const items = queue.use();
  const panel = useRef();
  const [open, setOpen] = useState(true);
  const cancelAll = () => cancel(inState(...UNFINISHED));
  useLayoutEffect(() => cancelAll, []);
  useLayoutEffect(() => {
    setOpen(true);
    panel.current?.focus(); // otherwise a whole listing precedes its controls in the tab order
  }, [items.length]);
  if (items.length === 0) return null;
  const conflicts = inState('conflict');
  const shown = DISPLAY_ORDER.flatMap((state) => inState(state)).slice(0, MAX_SHOWN);
  return html`
    <section class="card uploads" aria-label="Uploads" ref=${panel} tabindex="-1">
      <header>
        <h2 aria-live="polite">${summary()}</h2>
        <div class="row">
          ${conflicts.length > 1 && html`<${Button} small onClick=${() => proceed(conflicts)}>Replace all<//>`}
          <${Button} small kind="ghost" icon="chevron" label="Show uploads" aria-expanded=${open}
            onClick=${() => setOpen(!open)} />
          ${inState(...UNFINISHED).length
            ? html`<${Button} small kind="ghost" onClick=${cancelAll}>Cancel all<//>`
            : html`<${Button} small kind="ghost" icon="close" label="Close uploads" onClick=${() => queue.set([])} />`}
        </div>
      </header>
      <ul hidden=${!open} tabindex="0">
        ${shown.map((item) => html`<${Item} key=${item.key} item=${item} />`)}
        ${items.length > MAX_SHOWN && html`<li class="muted small">and ${count(items.length - MAX_SHOWN)} more</li>`}
      </ul>
    </section>`;
}

addEventListener('beforeunload', (event) => {
  if (inState(...UNFINISHED).length) event.preventDefault();
});
