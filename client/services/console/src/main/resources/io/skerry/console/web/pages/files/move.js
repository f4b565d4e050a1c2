// Moving and copying: the choice of a folder, the conflicts in it, and the progress.
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { get, post } from '../../lib/api.js';
import { bytes, count, dateTime, plural } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { createStore } from '../../lib/store.js';
import { Async, Button, Meter, Notice } from '../../ui/components.js';
import { Dialog, FormDialog, openDialog, toast, toastError } from '../../ui/dialogs.js';
import { Icon } from '../../ui/icons.js';
import { createFolder } from './changes.js';
import { Name, printable } from './names.js';
import { ancestors, isWithin, locate, nameOf, parentOf } from './paths.js';
import { Problems } from './restore.js';
import { granteeName } from './sharing.js';

const POLL_MILLIS = 250;
const WORDS = {
  move: { verb: 'Move', running: 'Moving', past: 'Moved' },
  copy: { verb: 'Copy', running: 'Copying', past: 'Copied' },
};

const subject = (entries) => (entries.length > 1 ? plural(entries.length, 'item') : printable(entries[0].name));

const Choice = ({ icon = 'folder', path, title, note, onOpen }) => html`
  <li>
    <button type="button" aria-label=${note ? null : title ?? printable(nameOf(path))} onClick=${() => onOpen(path)}>
      <${Icon} name=${icon} />${title ?? html`<${Name} text=${nameOf(path)} />`}
      ${note && html`<span class="muted small">${note}</span>`}
    </button>
  </li>`;

function PlaceChoices({ onOpen }) {
  const choices = ({ home, homePath, shared, namespaces }) => html`
    <ul>
      ${home === 'ready' && html`<${Choice} path=${homePath} title="My files" onOpen=${onOpen} />`}
      ${shared.filter(({ file }) => !file).map(({ path, grantor }) =>
        html`<${Choice} path=${path} note="From ${grantor}" onOpen=${onOpen} />`)}
      ${namespaces.map((name) => html`<${Choice} icon="layers" path="/${name}" onOpen=${onOpen} />`)}
    </ul>`;
  return html`<${Async} query=${useQuery('/api/files/places')}>${choices}<//>`;
}

function FolderChoices({ folder, excluded, onOpen }) {
  const [after, setAfter] = useState();
  function choices({ entries, next, sorted }) {
    const folders = entries.filter(({ type }) => type === 'directory');
    const offered = folders.filter(({ path }) => !excluded.includes(path));
    const more = next && (!sorted || folders.length === entries.length);
    return html`
      <ul>${offered.map(({ path }) => html`<${Choice} key=${path} path=${path} onOpen=${onOpen} />`)}</ul>
      ${offered.length === 0 && !more && html`<p class="muted">No folders</p>`}
      ${more && html`<${Button} small onClick=${() => setAfter(next)}>Next folders<//>`}`;
  }
  return html`<${Async} query=${useQuery('/api/files/list', { path: folder, after })}>${choices}<//>`;
}

function FolderPicker({ entries, mode, done }) {
  const origin = locate(parentOf(entries[0].path));
  const [folder, setFolder] = useState(origin.snapshot ? '' : origin.path);
  const [created, setCreated] = useState(0);
  const can = useQuery(folder ? '/api/files/access' : null, { path: folder }).data;
  const shares = useQuery(folder ? '/api/shares' : null, { path: folder }).data ?? [];
  const members = new Set(shares.filter(({ path }) => isWithin(folder, path)).map((it) => granteeName(it.grantee)));
  const links = useQuery(folder ? '/api/links' : null, { path: folder }).data ?? [];
  const list = useRef();
  function open(path) {
    setFolder(path);
    list.current.focus(); // the focused button disappears
  }
  const step = (path, title) => html`
    <${Button} small kind="ghost" aria-current=${path === folder} onClick=${() => open(path)}>
      ${title ?? html`<${Name} text=${nameOf(path)} />`}
    <//>`;
  const moving = mode === 'move';
  return html`
    <${FormDialog} title="${WORDS[mode].verb} ${subject(entries)}" action="${WORDS[mode].verb} here"
      disabled=${!can?.write || (moving && folder === origin.path)}
      onSubmit=${() => checkConflicts({ entries, mode, folder, done })}>
      <nav class="row picker-path" aria-label="Destination">
        ${step('', 'All places')}
        ${ancestors(folder).map(({ path, title }) => html`<${Icon} name="chevron" />${step(path, title)}`)}
      </nav>
      <div class="picker" ref=${list} tabindex="-1">
        ${folder
          ? html`
            <${FolderChoices} key="${created}${folder}" folder=${folder} excluded=${entries.map(({ path }) => path)}
              onOpen=${open} />`
          : html`<${PlaceChoices} onOpen=${open} />`}
      </div>
      ${can?.write && html`
        <div>
          <${Button} small icon="plus" onClick=${() => createFolder(folder, () => setCreated((n) => n + 1))}>
            New folder
          <//>
        </div>`}
      ${can && !can.write && html`<p class="muted">You cannot add files to this folder.</p>`}
      ${can?.write && members.size > 0 && html`<${Notice}>This folder is shared with ${[...members].join(', ')}.<//>`}
      ${can?.write && links.some(({ path }) => isWithin(folder, path)) && html`
        <${Notice} tone="warn">This folder has a public link. People who have it can download what you add.<//>`}
      ${moving && can?.write && locate(folder).namespace !== origin.namespace && html`
        <${Notice} tone="warn">
          Shares, links and earlier versions do not follow a move from /${origin.namespace} to
          ${` /${locate(folder).namespace}`}.
        <//>`}
    <//>`;
}

async function checkConflicts(task) {
  const { entries, folder } = task;
  const conflicts = await post('/api/moves/conflicts', { folder, names: entries.map(({ name }) => name) });
  return conflicts.existing.length ? { dialog: html`<${Conflicts} task=${task} ...${conflicts} />` } : start(task);
}

function Conflicts({ task, existing, versioned }) {
  const sources = new Map(task.entries.map((entry) => [entry.name, entry]));
  const isReplaceable = (old) =>
    old.type === 'regular' && sources.get(old.name).type === 'regular' && sources.get(old.name).path !== old.path;
  const [choices, setChoices] = useState(new Map(existing.map((old) => [old.name, 'keep'])));
  const choose = (olds, choice) => setChoices(new Map([...choices, ...olds.map((old) =>
    [old.name, choice === 'replace' && !isReplaceable(old) ? choices.get(old.name) : choice])]));
  const select = (label, olds, value) => html`
    <select aria-label=${label} value=${value} onChange=${(event) => choose(olds, event.target.value)}>
      ${!value && html`<option value="" disabled>Choose for all</option>`}
      <option value="keep">Keep both</option>
      ${olds.some(isReplaceable) && html`<option value="replace">Replace</option>`}
      <option value="skip">Skip</option>
    </select>`;
  const submit = () => start(
    { ...task, entries: task.entries.filter(({ name }) => choices.get(name) !== 'skip') },
    new Map(existing.map(({ name, versionId }) =>
      [name, choices.get(name) === 'replace' ? { replace: versionId } : { keepBoth: true }])),
  );
  const title = existing.length > 1 ? `${count(existing.length)} names are in use` : 'The name is in use';
  return html`
    <${FormDialog} title=${title} action="Continue" onSubmit=${submit}>
      <p><${Name} text=${task.folder} /> already contains:</p>
      ${existing.length > 1 && html`<div>${select('Choose for all', existing, '')}</div>`}
      <ul class="members conflicts">
        ${existing.map((old) => html`
          <li>
            <div class="grow">
              <${Name} text=${old.name} />
              <div class="muted small">${old.type === 'regular' && `${bytes(old.size)} · `}${dateTime(old.mtime)}</div>
            </div>
            ${select(`What to do with ${printable(old.name)}`, [old], choices.get(old.name))}
          </li>`)}
      </ul>
      ${[...choices.values()].includes('replace') && html`
        <${Notice} tone=${versioned ? 'info' : 'warn'}>
          ${versioned ? 'Replaced content stays in the version history.' : 'This namespace keeps no earlier versions.'}
        <//>`}
    <//>`;
}

/** Starts the job. It is followed to its end even if its dialog is closed. */
async function start(task, resolutions = new Map()) {
  const { entries, mode, folder, done } = task;
  if (entries.length === 0) return undefined;
  const items = entries.map(({ path, inode, name }) =>
    ({ path, inode, keepBoth: false, replace: '', ...resolutions.get(name) }));
  const { id } = await post('/api/moves/start', { items, folder, copy: mode === 'copy' });
  const status = createStore({ state: 'running', total: items.length, done: 0, entries: 0, bytes: 0 });
  follow(id, status).then((job) => report(task, job), toastError).finally(() => {
    status.set({ ...status.get(), state: 'ended' });
    done();
  });
  return { dialog: html`<${Progress} id=${id} task=${task} status=${status} />` };
}

async function follow(id, status) {
  while (status.get().state === 'running') {
    await new Promise((resolve) => setTimeout(resolve, POLL_MILLIS));
    try {
      status.set(await get('/api/moves/status', { id }));
    } catch (error) {
      if (error.status !== 0 && error.status !== 503) throw error;
    }
  }
  return status.get();
}

function report({ entries, mode, folder }, job) {
  const { past } = WORDS[mode];
  if (job.done === job.total && job.problemCount === 0) {
    toast(`${past} ${subject(entries)} to ${printable(folder)}`);
    return;
  }
  openDialog(html`
    <${Dialog} title="${past} ${count(job.done)} of ${plural(job.total, 'item')}">
      ${job.state === 'stopped' && html`<p>You stopped the operation.</p>`}
      ${job.done < job.total && html`<p>The destination can contain incomplete copies of folders.</p>`}
      <${Problems} job=${job} />
    <//>`);
}

function Progress({ id, task: { entries, mode }, status }) {
  const job = status.use();
  const body = useRef();
  const close = () => body.current.closest('dialog').close();
  useLayoutEffect(() => {
    if (job.state !== 'running') setTimeout(() => body.current && close());
  }, [job.state]);
  const footer = html`
    <${Button} onClick=${close}>Continue in the background<//>
    <${Button} onClick=${() => post('/api/moves/stop', { id }).catch(toastError)}>Stop<//>`;
  return html`
    <${Dialog} title="${WORDS[mode].running} ${subject(entries)}" footer=${footer}>
      ${job.total > 1 && html`<${Meter} tone="info" label="Progress" value=${job.done} max=${job.total} />`}
      <p ref=${body} role="status">
        ${count(job.done)} of ${plural(job.total, 'item')} done
        ${job.entries + job.bytes > 0 && ` · ${plural(job.entries, 'file')} and ${bytes(job.bytes)} copied`}
      </p>
    <//>`;
}

/** Asks for a folder, and moves or copies entries of one folder there. `mode` is 'move' or 'copy'. */
export const relocate = (entries, mode, done) =>
  openDialog(html`<${FolderPicker} entries=${entries} mode=${mode} done=${done} />`);
