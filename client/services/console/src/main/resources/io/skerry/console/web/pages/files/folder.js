import { useLayoutEffect, useRef } from 'preact/hooks';
import { get, post } from '../../lib/api.js';
import { bytes, dateTime, duration } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { navigate } from '../../lib/router.js';
import { Async, Button, Card, Empty, Table } from '../../ui/components.js';
import { confirm, Field, FormDialog, openDialog, toast, toastError } from '../../ui/dialogs.js';
import { Icon } from '../../ui/icons.js';
import { downloadFile, Pager, RowAction } from './controls.js';
import { EntryName, Name, printable } from './names.js';
import { link, locate } from './paths.js';
import { previewRestore } from './restore.js';
import { share } from './sharing.js';
import { DropTarget, onUploaded, UploadButton } from './uploads.js';

const isFolder = (entry) => entry.type === 'directory';

function createFolder(parent, reload) {
  openDialog(html`
    <${FormDialog} title="New folder" action="Create"
      onSubmit=${({ name }) => post('/api/files/mkdir', { parent, name }).then(reload)}>
      <${Field} label="Name" name="name" required />
    <//>`);
}

function rename({ path, inode, name: oldName }, reload) {
  async function submit({ name }) {
    if (name !== oldName) await post('/api/files/rename', { path, inode, name }).finally(reload);
  }
  openDialog(html`
    <${FormDialog} title=${html`Rename <${Name} text=${oldName} />`} action="Rename" onSubmit=${submit}>
      <${Field} label="New name" name="name" initial=${oldName} required onFocus=${(event) => event.target.select()} />
    <//>`);
}

function describeDeletion({ type }, { effect, retentionMillis: retention, versioned }) {
  if (effect === 'unlink') return 'The file remains under its other hard links. This name does not go to the trash.';
  const subjects = { directory: 'The folder and everything in it', 'symbolic-link': 'Only the link' };
  const subject = subjects[type] ?? 'The file';
  if (effect === 'trash') return `${subject} will move to the trash and stay there for up to ${duration(retention)}.`;
  const recovery = versioned && type !== 'symbolic-link'
    ? 'Content that has a file version can be recovered under “Deleted files” until that version expires.'
    : 'Only an existing snapshot can bring it back.';
  return `${subject} will be deleted. This namespace has no trash. ${recovery}`;
}

async function remove(entry, reload) {
  const { path, inode, name } = entry;
  const plan = await get('/api/files/deletion-plan', { path });
  const trashed = plan.effect === 'trash';
  confirm({
    title: html`Delete <${Name} text=${name} />?`,
    message: describeDeletion(entry, plan),
    action: trashed ? 'Move to trash' : 'Delete',
    async onConfirm() {
      await post('/api/files/delete', { path, inode, effect: plan.effect }).finally(reload);
      toast(trashed ? `Moved ${printable(name)} to the trash` : `Deleted ${printable(name)}`);
    },
  });
}

function Actions({ entry, snapshot, reload }) {
  const { path, name } = entry;
  const regular = entry.type === 'regular';
  const action = (icon, verb, onClick) => html`<${RowAction} ...${{ icon, verb, name, onClick }} />`;
  const download = regular && action('download', 'Download', () => downloadFile(path));
  if (snapshot) return [download, action('restore', 'Restore', () => previewRestore(snapshot, locate(path).livePath))];
  return [
    download,
    regular && action('clock', 'Version history of', () => navigate('files', { path, view: 'history' })),
    action('users', 'Share', () => share(entry)),
    action('edit', 'Rename', () => rename(entry, reload)),
    action('trash', 'Delete', () => remove(entry, reload).catch(toastError)),
  ];
}

function Listing({ page, snapshot, params, reload }) {
  const nameCell = ({ type, name, path, linkTarget: target }) => html`
    <${EntryName} type=${type} name=${name} href=${link(path)}>
      ${target && html`<div class="muted small">Link to <${Name} text=${target} /></div>`}
    <//>`;
  const columns = [
    { title: 'Name', cell: nameCell },
    { title: 'Size', kind: 'number', cell: (entry) => (entry.type === 'regular' ? bytes(entry.size) : '–') },
    { title: 'Modified', cell: (entry) => dateTime(entry.mtime) },
    { title: 'Owner', cell: (entry) => entry.owner },
    { title: 'Actions', kind: 'actions', cell: (entry) => html`<${Actions} ...${{ entry, snapshot, reload }} />` },
  ];
  // Only a listing that fits on one page can depart from the server's order.
  const rows = params.after || page.next ? page.entries : page.entries.toSorted((a, b) => isFolder(b) - isFolder(a));
  const empty = params.prefix || params.after
    ? html`<${Empty} icon="folder" title="No matching names">The filter is case-sensitive.<//>`
    : html`<${Empty} icon="folder" title="This folder is empty">${!snapshot && 'Drop files here to upload them.'}<//>`;
  return html`<div class="listing"><${Table} label="Files" columns=${columns} rows=${rows} empty=${empty} /></div>`;
}

function PrefixFilter({ path, prefix = '' }) {
  // Not a controlled input, because the URL follows the keyboard with a delay.
  const input = useRef();
  useLayoutEffect(() => {
    if (document.activeElement !== input.current) input.current.value = prefix;
  }, [prefix]);
  return html`
    <input type="search" name="prefix" ref=${input} placeholder="Name starts with…" aria-label="Name starts with"
      autocomplete="off" onInput=${() => location.replace(link(path, { prefix: input.current.value || null }))} />`;
}

export function Folder({ place: { path, snapshot }, params }) {
  const query = useQuery('/api/files/list', { path, after: params.after, prefix: params.prefix });
  const { reload } = query;
  useLayoutEffect(() => onUploaded(path, reload), [path]);
  return html`
    <div class="row toolbar">
      <${PrefixFilter} path=${path} prefix=${params.prefix} />
      ${!snapshot && html`
        <div class="row">
          <${Button} kind="ghost" icon="refresh" label="Refresh" onClick=${reload} />
          <a class="button ghost" href=${link(path, { view: 'deleted' })}><${Icon} name="clock" />Deleted files</a>
          <a class="button ghost" href=${link(path, { view: 'diagnosis' })}><${Icon} name="info" />Diagnose</a>
          <${Button} icon="plus" onClick=${() => createFolder(path, reload)}>New folder<//>
          <${UploadButton} path=${path} />
          <${DropTarget} path=${path} />
        </div>`}
    </div>
    <${Card} flush>
      <${Async} query=${query}>${(page) => html`<${Listing} ...${{ page, snapshot, params, reload }} />`}<//>
      <${Pager} page=${query.data} params=${params} />
    <//>`;
}
