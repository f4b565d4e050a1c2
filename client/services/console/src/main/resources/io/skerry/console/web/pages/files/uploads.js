// The controls that start uploads, and the panel that shows them.
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { session } from '../../lib/api.js';
import { bytes, count, plural, relativeTime } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { Button, Empty, Meter } from '../../ui/components.js';
import { toast } from '../../ui/dialogs.js';
import { Icon } from '../../ui/icons.js';
import { RowAction } from './controls.js';
import { Name, printable } from './names.js';
import { nameOf, parentOf } from './paths.js';
import { canCancel, cancel, clear, enqueue, keepBoth, queue, replace, retry } from './upload-queue.js';
import { pathOf } from './upload-requests.js';

export { onUploaded } from './upload-queue.js';

const MAX_SHOWN = 50;
const RUNNING = ['active', 'queued', 'again'];
const DISPLAY_ORDER = ['conflict', 'failed', ...RUNNING, 'canceled', 'done', 'identical', 'skipped'];
const STATE_ICONS = {
  conflict: ['alert', 'warn'],
  failed: ['alert', 'danger'],
  done: ['ok', 'ok'],
  identical: ['ok', 'ok'],
};
const STATE_TEXTS = { canceled: 'Canceled', skipped: 'Skipped', identical: 'Already uploaded' };
const ADVICE = {
  QUOTA_EXCEEDED: 'Free some space, or ask an administrator for a larger quota.',
  NO_SPACE: 'Ask an administrator to add storage.',
};

/** Adds a dropped file, or a folder with everything in it, to `entries`. */
async function collect(entry, name, entries) {
  try {
    if (entry.isFile) {
      entries.push({ name, file: await new Promise((resolve, reject) => entry.file(resolve, reject)) });
      return;
    }
    const reader = entry.createReader();
    const next = () => new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    const children = [];
    for (let page = await next(); page.length; page = await next()) children.push(...page);
    entries.push({ name });
    await Promise.all(children.map((child) => collect(child, `${name}/${child.name}`, entries)));
  } catch {
    entries.push({ name, error: new Error('The browser cannot read this item.') });
  }
}

async function drop(path, transfer) {
  const entries = [];
  // The items are accessible only until the event handler returns.
  await Promise.all([...transfer.items].filter(({ kind }) => kind === 'file').map((item) => {
    const entry = item.webkitGetAsEntry();
    if (entry?.isDirectory) return collect(entry, entry.name, entries);
    const file = item.getAsFile();
    return entries.push({ name: file.name, file });
  }));
  enqueue(path, entries);
}

/** Uploads the files and folders that are dropped anywhere in the window. */
export function DropTarget({ path }) {
  const [depth, setDepth] = useState(0);
  const [reading, setReading] = useState(0);
  useLayoutEffect(() => {
    const listeners = new AbortController();
    const on = (type, handle) => addEventListener(type, (event) => {
      if (!event.dataTransfer.types.includes('Files')) return;
      event.preventDefault();
      handle(event.dataTransfer);
    }, { signal: listeners.signal });
    on('dragenter', () => setDepth((value) => value + 1));
    on('dragleave', () => setDepth((value) => Math.max(0, value - 1)));
    on('dragover', (transfer) => (transfer.dropEffect = 'copy'));
    on('drop', (transfer) => {
      setDepth(0);
      setReading((value) => value + 1);
      drop(path, transfer).finally(() => setReading((value) => value - 1));
    });
    return () => listeners.abort();
  }, [path]);
  return depth + reading > 0 && html`
    <div class="drop-target">
      <${Empty} icon="upload" title=${depth ? 'Drop files and folders to upload' : 'Reading folders'}>
        <${Name} text=${path} />
      <//>
    </div>`;
}

/** The buttons that choose files or a folder to upload into `path`. */
export function UploadButton({ path }) {
  const files = useRef();
  const folder = useRef();
  function pick({ target }) {
    enqueue(path, [...target.files].map((file) => ({ name: file.webkitRelativePath || file.name, file })));
    if (target.webkitdirectory) toast('The browser leaves out empty folders, unless you drop them here.', 'info');
    target.value = '';
  }
  return html`
    <input type="file" multiple hidden ref=${files} onChange=${pick} />
    <input type="file" webkitdirectory hidden ref=${folder} onChange=${pick} />
    <${Button} icon="folder" onClick=${() => folder.current.click()}>Upload folder<//>
    <${Button} kind="primary" icon="upload" onClick=${() => files.current.click()}>Upload<//>`;
}

/** The button that chooses new content for the file at `path`. It needs no access to the folder. */
export function ReplaceButton({ path }) {
  const input = useRef();
  function pick({ target }) {
    enqueue(parentOf(path), [...target.files].map((file) => ({ name: nameOf(path), file })));
    target.value = '';
  }
  return html`
    <input type="file" hidden ref=${input} onChange=${pick} />
    <${Button} small icon="upload" onClick=${() => input.current.click()}>Upload new version<//>`;
}

const sentBytes = ({ size, task }) => Math.round(size * (task.share ?? 0));

function Progress({ item }) {
  const { state, name, size, task, existing, error } = item;
  switch (state) {
    case 'active':
      if (task.share === undefined) return 'Preparing';
      return html`
        <${Meter} tone="info" label=${printable(name)} value=${sentBytes(item)} max=${size} />
        ${task.finishing ? 'Finishing' : `${bytes(sentBytes(item))} of ${bytes(size)}`}`;
    case 'conflict':
      return existing.type === 'regular'
        ? `Yours: ${bytes(size)}. Existing: ${bytes(existing.size)}, modified ${relativeTime(existing.mtime)}.`
        : 'A folder or link has this name, and cannot be replaced.';
    case 'failed':
      return ADVICE[error.code] ? `Not enough space. ${error.message}. ${ADVICE[error.code]}` : error.message;
    case 'done':
      return item.copy ? `Uploaded as ${printable(pathOf(item))}` : `Uploaded to ${printable(item.folder)}`;
    default:
      return STATE_TEXTS[state] ?? 'Waiting';
  }
}

const canRetry = ({ state, unreadable }) => ['failed', 'canceled'].includes(state) && !unreadable;

function Item({ item }) {
  const { state, name, file } = item;
  const [icon, tone] = STATE_ICONS[state] ?? [file ? 'file' : 'folder', 'neutral'];
  const action = (symbol, verb, apply) =>
    html`<${RowAction} icon=${symbol} verb=${verb} name=${name} onClick=${() => apply([item])} />`;
  return html`
    <li class="tone-${tone}">
      <${Icon} name=${icon} />
      <div><${Name} text=${name} /><div class="muted small"><${Progress} item=${item} /></div></div>
      ${canCancel(item) && action('close', state === 'conflict' ? 'Skip' : 'Cancel', cancel)}
      ${canRetry(item) && action('refresh', 'Retry', retry)}
    </li>`;
}

const Question = ({ conflicts }) => html`
  <div class="upload-status" role="alert">
    <p>
      <strong>${plural(conflicts.length, 'file already exists', 'files already exist')}. </strong>
      ${conflicts.every(({ versioned }) => versioned)
        ? 'A replaced file keeps its version history.'
        : 'The content of a replaced file is lost, because this namespace keeps no versions.'}
      ${conflicts.some(({ linked }) => linked) && ' Replacing a file ends its public link, unless you keep it.'}
    </p>
    <div class="row">
      <${Button} small onClick=${() => replace(conflicts)}>Replace<//>
      ${conflicts.some(({ linked }) => linked) && html`
        <${Button} small onClick=${() => replace(conflicts, true)}>Replace and keep links<//>`}
      <${Button} small onClick=${() => keepBoth(conflicts)}>Keep both<//>
      <${Button} small onClick=${() => cancel(conflicts)}>Skip<//>
    </div>
  </div>`;

function Overall({ inState }) {
  const sum = (items, measure = ({ size }) => size) => items.reduce((total, item) => total + measure(item), 0);
  const active = inState('active');
  const finished = sum(inState('done', 'identical'));
  const sent = finished + sum(active, sentBytes);
  const total = finished + sum(inState(...RUNNING));
  const outage = active.find(({ task }) => task.outage)?.task.outage;
  const reason = outage?.status ? outage.message : 'The connection was lost';
  return html`
    <div class="upload-status muted small">
      <${Meter} tone=${outage ? 'warn' : 'info'} label="All uploads" value=${sent} max=${total} />
      <span>${bytes(sent)} of ${bytes(total)}${outage && `. ${reason}. The upload will continue by itself.`}</span>
    </div>`;
}

function summary(inState) {
  const files = (...states) => inState(...states).filter(({ file }) => file).length;
  if (inState(...RUNNING).length) return `Uploading ${plural(files(...RUNNING), 'file')}`;
  const failed = inState('failed').length;
  const total = files(...DISPLAY_ORDER);
  const uploaded = total
    ? `${count(files('done', 'identical'))} of ${plural(total, 'file')} uploaded`
    : `${plural(inState('done').length, 'folder')} uploaded`;
  return failed ? `${uploaded}, ${count(failed)} failed` : uploaded;
}

/** Shows the queue, which ends when its user signs out. */
export function UploadPanel() {
  const { items, checking } = queue.use();
  const panel = useRef();
  const [open, setOpen] = useState(true);
  useLayoutEffect(() => clear, [session.use()?.user]);
  useLayoutEffect(() => {
    setOpen(true);
    panel.current?.focus(); // otherwise a whole listing precedes its controls in the tab order
  }, [items.length]);
  if (items.length === 0) return null;
  const byState = Map.groupBy(items, ({ state }) => state);
  const inState = (...states) => states.flatMap((state) => byState.get(state) ?? []);
  const conflicts = inState('conflict');
  const running = inState(...RUNNING).length > 0;
  const failed = inState('failed').filter(canRetry);
  const parents = new Set(items.map(({ parent }) => parent));
  const listed = inState(...DISPLAY_ORDER).filter((item) => item.state !== 'done' || !parents.has(item));
  return html`
    <section class="card uploads" aria-label="Uploads" ref=${panel} tabindex="-1">
      <header>
        <h2 aria-live=${running ? 'off' : 'polite'}>${summary(inState)}</h2>
        <div class="row">
          ${failed.length > 1 && html`<${Button} small onClick=${() => retry(failed)}>Retry all<//>`}
          <${Button} small kind="ghost" icon="chevron" label="Show uploads" aria-expanded=${open}
            onClick=${() => setOpen(!open)} />
          ${running || conflicts.length
            ? html`<${Button} small kind="ghost" onClick=${() => cancel(items)}>Cancel all<//>`
            : html`<${Button} small kind="ghost" icon="close" label="Close uploads" onClick=${clear} />`}
        </div>
      </header>
      ${running && html`<${Overall} inState=${inState} />`}
      ${conflicts.length > 0 && !checking && html`<${Question} conflicts=${conflicts} />`}
      <ul hidden=${!open} tabindex="0">
        ${listed.slice(0, MAX_SHOWN).map((item) => html`<${Item} key=${item.key} item=${item} />`)}
        ${listed.length > MAX_SHOWN && html`<li class="muted small">and ${count(listed.length - MAX_SHOWN)} more</li>`}
      </ul>
    </section>`;
}
