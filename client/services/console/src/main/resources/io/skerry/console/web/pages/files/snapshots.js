import { post } from '../../lib/api.js';
import { capitalize, count, dateTime } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { Async, Badge, Button, Card, Empty, Notice, Table, Time } from '../../ui/components.js';
import { confirm, Dialog, Field, FormDialog, openDialog } from '../../ui/dialogs.js';
import { ParamSelect, RowAction } from './controls.js';
import { EntryName, Name, printable } from './names.js';
import { link } from './paths.js';
import { previewRestore, RestoreStatus } from './restore.js';
import { Diff } from './text.js';

const POLL_MILLIS = 3000;
const CHANGE_TONES = { created: 'ok', modified: 'warn', deleted: 'danger', renamed: 'info' };

function create(namespace, reload) {
  const suggestion = new Date().toISOString().slice(0, 19).replace('T', '-').replaceAll(':', '');
  openDialog(html`
    <${FormDialog} title="New snapshot of ${namespace}" action="Create"
      onSubmit=${({ name }) => post('/api/snapshots/create', { namespace, name }).then(reload)}>
      <${Field} label="Name" name="name" initial=${suggestion} required onFocus=${(event) => event.target.select()}
        hint="A snapshot copies no data. It uses space only as files change." />
    <//>`);
}

const remove = (namespace, name, reload) =>
  confirm({
    title: html`Delete snapshot <${Name} text=${name} />?`,
    message: 'Content that exists only in this snapshot will be lost permanently. Current files are not affected.',
    action: 'Delete snapshot',
    onConfirm: () => post('/api/snapshots/delete', { namespace, name }).then(reload),
  });

function creator({ schedule, creator: principal }) {
  return schedule ? `${capitalize(schedule)} schedule` : principal.slice(principal.indexOf('/') + 1);
}

export function Snapshots({ place: { namespace, root, snapshots }, can }) {
  const query = useQuery('/api/snapshots', { namespace }, { every: POLL_MILLIS });
  const restores = useQuery('/api/restores', { namespace }, { every: POLL_MILLIS }).data ?? [];
  const nameCell = ({ name, path, lockedUntil }) => html`
    <${EntryName} icon=${lockedUntil ? 'lock' : 'camera'} name=${name} href=${link(path)}>
      ${lockedUntil && html`<div class="muted small">Locked until ${dateTime(lockedUntil)}</div>`}
    <//>`;
  const actions = ({ name }) => html`
    <a class="button small" aria-label="Compare ${printable(name)}" href=${link(snapshots, { from: name })}>Compare</a>
    ${can.manage && html`
      <${Button} small label="Restore ${printable(name)}" onClick=${() => previewRestore(name, root)}>Restore<//>
      <${RowAction} icon="trash" verb="Delete" name=${name}
        onClick=${() => remove(namespace, name, query.reload)} />`}`;
  const columns = [
    { title: 'Name', cell: nameCell },
    { title: 'Created', cell: ({ created }) => html`<${Time} value=${created} />` },
    { title: 'Created by', cell: creator },
    { title: 'Actions', kind: 'actions', cell: actions },
  ];
  const empty = html`
    <${Empty} icon="camera" title="No snapshots">${can.manage && 'Take one before a risky change.'}<//>`;
  return html`
    <div class="row toolbar">
      <p class="muted">Read-only images of the whole namespace.</p>
      ${can.manage && html`
        <${Button} kind="primary" icon="camera" onClick=${() => create(namespace, query.reload)}>New snapshot<//>`}
    </div>
    <${Card} flush>
      <${Async} query=${query}>
        ${(rows) => html`
          <div class="listing"><${Table} stacked label="Snapshots" ...${{ columns, rows, empty }} /></div>`}
      <//>
    <//>
    ${restores.length > 0 && html`<h2>Recent restores</h2>`}
    ${restores.map((job) => html`<${RestoreStatus} key=${job.id} job=${job} />`)}`;
}

/** Returns the path that an entry had before the rename of itself or of its nearest renamed ancestor. */
function originalPath(path, changes) {
  const rename = changes.findLast((it) => it.from && `${path}/`.startsWith(`${it.path}/`));
  return rename ? rename.from + path.slice(rename.path.length) : path;
}

function ChangeTable({ place: { root, snapshots }, params, comparison: { changes, truncated, incomplete } }) {
  const within = (snapshot, path) => (snapshot ? `${snapshots}/${snapshot}${path.slice(root.length)}` : path);
  const showDiff = (path) => openDialog(html`
    <${Dialog} wide title=${html`<${Name} text=${path} />`}>
      <${Card} flush>
        <${Diff} oldPath=${within(params.from, originalPath(path, changes))} path=${within(params.to, path)} />
      <//>
    <//>`);
  const pathCell = ({ kind, type, path, from }) => html`
    <${EntryName} type=${type} name=${path} href=${link(within(kind === 'deleted' ? params.from : params.to, path))}>
      ${from && html`<div class="muted small">Was <${Name} text=${from} /></div>`}
    <//>`;
  const kindCell = ({ kind }) => html`<${Badge} tone=${CHANGE_TONES[kind]}>${capitalize(kind)}<//>`;
  const actions = ({ kind, type, path, dataChanged }) => kind === 'modified' && type === 'regular' && dataChanged &&
    html`<${Button} small label="Show changes to ${printable(path)}" onClick=${() => showDiff(path)}>Show changes<//>`;
  const columns = [
    { title: 'Path', cell: pathCell },
    { title: 'Change', cell: kindCell },
    { title: 'Actions', kind: 'actions', cell: actions },
  ];
  return html`
    ${truncated && html`
      <${Notice}>Only ${count(changes.length)} changes are shown. <code>skerry snapshot diff</code> lists all.<//>`}
    ${incomplete && html`<${Notice} tone="warn">Changes in folders that you cannot list are not shown.<//>`}
    <div class="listing">
      <${Table} stacked label="Changes" columns=${columns} rows=${changes} rowKey=${({ kind, path }) => kind + path}
        empty=${html`<${Empty} icon="ok" title="No changes" />`} />
    </div>`;
}

/** Compares the snapshot `params.from` with `params.to`, or with the current files. */
export function SnapshotChanges({ place, params }) {
  const { namespace } = place;
  const options = (useQuery('/api/snapshots', { namespace }).data ?? []).map(({ name }) => [name, printable(name)]);
  return html`
    <div class="row snapshot-range">
      Changes from <${ParamSelect} label="From" name="from" options=${options} params=${params} />
      to <${ParamSelect} label="To" name="to" options=${[['', 'Current files'], ...options]} params=${params} />
    </div>
    <${Card} flush>
      <${Async} query=${useQuery('/api/snapshots/diff', { namespace, from: params.from, to: params.to })}>
        ${(comparison) => html`<${ChangeTable} place=${place} params=${params} comparison=${comparison} />`}
      <//>
    <//>`;
}
