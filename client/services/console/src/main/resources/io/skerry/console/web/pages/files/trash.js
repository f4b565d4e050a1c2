import { post } from '../../lib/api.js';
import { bytes, duration, plural } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { Async, Button, Card, Empty, Table, Time } from '../../ui/components.js';
import { confirm, Dialog, Field, FormDialog, openDialog, toast, toastError } from '../../ui/dialogs.js';
import { Pager, RowAction } from './controls.js';
import { EntryName, Name, printable } from './names.js';
import { link, nameOf, parentOf } from './paths.js';

const PURGE_NOTE = 'This cannot be undone. Earlier versions are deleted too, unless the name is in use again. ' +
  'Snapshots keep their copies.';
const PERIODS = [['0', 'At any time'], ['3600', 'In the last hour'], ['86400', 'In the last day']];

function restore(folder, { namespace, id, status: file, parentExists }, reload) {
  async function submit({ target }) {
    const restored = await post('/api/trash/restore', { namespace, id, target }).finally(reload);
    toast(`Restored ${printable(restored.path)}`);
  }
  const askForTarget = (reason, suggestion) => openDialog(html`
    <${FormDialog} title=${html`Restore <${Name} text=${file.name} />`} action="Restore" onSubmit=${submit}>
      <p>${reason}</p>
      <${Field} label="Restore as" name="target" initial=${suggestion} required />
    <//>`);
  if (!parentExists) {
    askForTarget('Its folder was also deleted. Restore that first, or choose a path.', `${folder}/${file.name}`);
    return;
  }
  submit({ target: '' }).catch((error) => {
    if (error.code !== 'ALREADY_EXISTS') toastError(error);
    else askForTarget('Its original name is in use.', file.path.replace(/((?<!\/)\.[^./]+)?$/, ' (restored)$&'));
  });
}

function restoreFolder(initialPath, reload) {
  async function submit({ path, within }) {
    const request = { path, withinSeconds: Number(within) };
    const { selected, restored, problems } = await post('/api/trash/restore-tree', request).finally(reload);
    if (restored === selected) return toast(`Restored ${plural(restored, 'item')}`);
    const dialog = html`
      <${Dialog} title="Restored ${restored} of ${plural(selected, 'item')}">
        <p>The others remain in the trash.</p>
        <ul>${problems.map((problem) => html`<li>${printable(problem)}</li>`)}</ul>
      <//>`;
    return { dialog };
  }
  openDialog(html`
    <${FormDialog} title="Restore a folder with its contents" action="Restore all" onSubmit=${submit}>
      <p>Restores the folder and the items that were deleted from it one by one. Existing files are not replaced.</p>
      <${Field} label="Folder" name="path" initial=${initialPath} required />
      <${Field} label="Deleted" name="within" options=${PERIODS} />
    <//>`);
}

const purge = ({ name, path, trashed }, reload) =>
  confirm({
    title: html`Permanently delete <${Name} text=${name} />?`,
    message: PURGE_NOTE,
    action: 'Delete permanently',
    onConfirm: () => (trashed
      ? post('/api/trash/purge', { namespace: trashed.namespace, id: trashed.id })
      : post('/api/trash/purge-versions', { path })).finally(reload),
  });

const emptyTrash = (path, reload) =>
  confirm({
    title: html`Empty the trash of <${Name} text=${path} />?`,
    message: `Everything that was deleted from this folder and its subfolders will be lost, also if other users deleted
      it. ${PURGE_NOTE}`,
    action: 'Empty trash',
    typeName: /^[\w.-]+$/.test(nameOf(path)) ? nameOf(path) : 'empty',
    async onConfirm() {
      const { deleted } = await post('/api/trash/empty', { path }).finally(reload);
      toast(`Permanently deleted ${plural(deleted, 'item')}`);
    },
  });

/** Gives the entries in the trash and the names that have only versions one shape. */
const itemsOf = (folder, { trashed, versioned }) => [
  ...trashed.map((item) => ({ ...item.status, key: item.id, path: item.path, time: item.removedAt, trashed: item })),
  ...versioned.map(({ name, directory, time }) => ({
    key: `${name}/${directory}`, name, path: `${folder}/${name}`, type: directory ? 'directory' : 'regular', time,
  })),
];

function Items({ folder, items, can, reload }) {
  const versions = ({ path, type }) => link(path, { view: type === 'directory' ? 'trash' : 'history' });
  const nameCell = (item) => html`
    <${EntryName} type=${item.type} name=${item.name} href=${item.trashed ? null : versions(item)}>
      <div class="muted small">
        ${item.trashed ? html`In <${Name} text=${parentOf(item.path)} />` : 'Deleted or renamed; its versions remain'}
      </div>
    <//>`;
  const actions = ({ name, type, path, trashed }) => html`
    ${trashed
      ? html`
        <${Button} small label="Restore ${printable(name)}" onClick=${() => restore(folder, trashed, reload)}>
          Restore
        <//>`
      : html`<a class="button small" aria-label="Versions of ${printable(name)}" href=${versions({ path, type })}>
          Versions
        </a>`}
    ${trashed && type === 'directory' && html`
      <${RowAction} icon="folder" verb="Restore the contents of" name=${name}
        onClick=${() => restoreFolder(path, reload)} />`}
    ${can.purge && (trashed || can.write) && html`
      <${RowAction} icon="trash" verb="Permanently delete" name=${name}
        onClick=${() => purge({ name, path, trashed }, reload)} />`}`;
  const columns = [
    { title: 'Name', cell: nameCell },
    { title: 'Size', kind: 'number', cell: (it) => (it.trashed && it.type === 'regular' ? bytes(it.size) : '–') },
    { title: 'Deleted', cell: ({ time }) => html`<${Time} value=${time} />` },
    { title: 'Deleted by', cell: ({ trashed }) => trashed?.removedBy ?? '–' },
    { title: 'Actions', kind: 'actions', cell: actions },
  ];
  const empty = html`
    <${Empty} icon="trash" title="Nothing in the trash">Deleted items that you may restore appear here.<//>`;
  return html`
    <div class="listing">
      <${Table} stacked label="Trash" columns=${columns} rows=${items} rowKey=${({ key }) => key} empty=${empty} />
    </div>`;
}

/** Shows what was deleted from a folder, whether the trash or the version history still has it. */
export function Trash({ place: { path }, params, can }) {
  const query = useQuery('/api/trash', { path, after: params.after });
  const { data, reload } = query;
  const items = data && itemsOf(path, data);
  const retention = data?.retentionMillis
    ? `Items deleted from this folder and below stay for up to ${duration(data.retentionMillis)}.`
    : 'This namespace does not use the trash. Deleted files of this folder appear while they have versions.';
  return html`
    ${data && html`
      <div class="row toolbar">
        <p class="muted">${retention}</p>
        ${data.trashed.length > 0 && html`
          <div class="row">
            <${Button} icon="folder" onClick=${() => restoreFolder(path, reload)}>Restore a folder<//>
            ${can.purge && html`<${Button} icon="trash" onClick=${() => emptyTrash(path, reload)}>Empty trash<//>`}
          </div>`}
      </div>`}
    <${Card} flush>
      <${Async} query=${query}>${() => html`<${Items} folder=${path} ...${{ items, can, reload }} />`}<//>
      <${Pager} page=${data && { entries: items, next: data.next }} params=${params} />
    <//>`;
}
