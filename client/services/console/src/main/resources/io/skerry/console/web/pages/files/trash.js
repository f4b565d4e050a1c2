import { post } from '../../lib/api.js';
import { bytes, duration, plural } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { Async, Button, Card, Empty, Table, Time } from '../../ui/components.js';
import { confirm, Dialog, Field, FormDialog, openDialog, toast, toastError } from '../../ui/dialogs.js';
import { Pager, RowAction } from './controls.js';
import { EntryName, Name, printable } from './names.js';
import { parentOf } from './paths.js';

const PURGE_NOTE = 'This cannot be undone. Snapshots and file versions keep their copies.';
const PERIODS = [['0', 'At any time'], ['3600', 'In the last hour'], ['86400', 'In the last day']];

function restore(namespace, { id, status: file, parentExists }, reload) {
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
    askForTarget('Its folder was also deleted. Restore that first, or choose a path.', `/${namespace}/${file.name}`);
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

const purge = (namespace, { id, status: file }, reload) =>
  confirm({
    title: html`Permanently delete <${Name} text=${file.name} />?`,
    message: PURGE_NOTE,
    action: 'Delete permanently',
    onConfirm: () => post('/api/trash/purge', { namespace, id }).finally(reload),
  });

const emptyTrash = (namespace, reload) =>
  confirm({
    title: `Empty the trash of ${namespace}?`,
    message: `Every item that you may delete will be deleted, including those of other users. ${PURGE_NOTE}`,
    action: 'Empty trash',
    typeName: namespace,
    async onConfirm() {
      const { deleted } = await post('/api/trash/empty', { namespace }).finally(reload);
      toast(`Permanently deleted ${plural(deleted, 'item')}`);
    },
  });

function Items({ namespace, listing: { retentionMillis, page }, reload }) {
  const nameCell = ({ status: file }) => html`
    <${EntryName} type=${file.type} name=${file.name}>
      <div class="muted small">In <${Name} text=${parentOf(file.path)} /></div>
    <//>`;
  const actions = (item) => html`
    <${Button} small label="Restore ${printable(item.status.name)}" onClick=${() => restore(namespace, item, reload)}>
      Restore
    <//>
    ${item.status.type === 'directory' && html`
      <${RowAction} icon="folder" verb="Restore the contents of" name=${item.status.name}
        onClick=${() => restoreFolder(item.status.path, reload)} />`}
    <${RowAction} icon="trash" verb="Permanently delete" name=${item.status.name}
      onClick=${() => purge(namespace, item, reload)} />`;
  const columns = [
    { title: 'Name', cell: nameCell },
    { title: 'Size', kind: 'number', cell: ({ status: file }) => (file.type === 'regular' ? bytes(file.size) : '–') },
    { title: 'Deleted', cell: ({ removedAt }) => html`<${Time} value=${removedAt} />` },
    { title: 'Deleted by', cell: ({ removedBy }) => removedBy },
    { title: 'Actions', kind: 'actions', cell: actions },
  ];
  const empty = retentionMillis
    ? html`<${Empty} icon="trash" title="Nothing in the trash">Deleted items that you may restore appear here.<//>`
    : html`
      <${Empty} icon="trash" title="The trash is disabled">
        <p>An administrator can enable it under <a href="#/namespaces">Namespaces</a>.</p>
      <//>`;
  return html`
    <div class="listing">
      <${Table} label="Trash" columns=${columns} rows=${page.entries} rowKey=${({ id }) => id} empty=${empty} />
    </div>`;
}

export function Trash({ place: { namespace }, params }) {
  const query = useQuery('/api/trash', { namespace, after: params.after });
  const { data, reload } = query;
  const isEmpty = !data?.page.entries.length;
  return html`
    ${data?.retentionMillis !== 0 && html`
      <div class="row toolbar">
        <p class="muted">
          ${data && `Items stay for up to ${duration(data.retentionMillis)} and count toward the quota.`}
        </p>
        <div class="row">
          <${Button} icon="folder" disabled=${isEmpty} onClick=${() => restoreFolder(`/${namespace}`, reload)}>
            Restore a folder
          <//>
          <${Button} icon="trash" disabled=${isEmpty} onClick=${() => emptyTrash(namespace, reload)}>Empty trash<//>
        </div>
      </div>`}
    <${Card} flush>
      <${Async} query=${query}>${(listing) => html`<${Items} ...${{ namespace, listing, reload }} />`}<//>
      <${Pager} page=${data?.page} params=${params} />
    <//>`;
}
