import { useLayoutEffect } from 'preact/hooks';
import { session } from '../../lib/api.js';
import { count } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { href, navigate } from '../../lib/router.js';
import { Async, Badge, Button, Card, Empty, Notice, Table } from '../../ui/components.js';
import { Icon } from '../../ui/icons.js';
import { createFolder, remove, rename } from './changes.js';
import { DETAIL_COLUMNS, downloadFile, Pager, ParamSelect, RowAction, Summary } from './controls.js';
import { downloadZip } from './download.js';
import { relocate } from './move.js';
import { EntryName, Name } from './names.js';
import { isWithin, link, locate } from './paths.js';
import { previewRestore } from './restore.js';
import { SearchForm, SearchResults } from './search.js';
import { useSelection } from './selection.js';
import { share } from './sharing.js';
import { DropTarget, onUploaded, UploadButton } from './uploads.js';

const ORDERS = [
  ['', 'Name, A to Z'],
  ['-name', 'Name, Z to A'],
  ['-time', 'Newest first'],
  ['time', 'Oldest first'],
  ['-size', 'Largest first'],
  ['size', 'Smallest first'],
];

/** Returns what the user can do with some entries of a folder. Rows offer the actions that have a `verb`. */
function actionsFor(entries, { snapshot, can, done }) {
  const one = entries.length === 1 && entries[0];
  const file = one.type === 'regular';
  const removable = can.write && entries.every(({ owner }) => can.removeAny || owner === session.get().user);
  const action = (icon, title, verb, onClick) => ({ icon, title, verb, onClick });
  return [
    action('download', 'Download', 'Download', () =>
      (file ? downloadFile(one.path) : downloadZip(entries.map(({ path }) => path)))),
    one && snapshot && can.manage &&
      action('restore', 'Restore', 'Restore', () => previewRestore(snapshot, locate(one.path).livePath)),
    file && !snapshot &&
      action('clock', 'Versions', 'Version history of', () => navigate('files', { path: one.path, view: 'history' })),
    (file || one.type === 'directory') && !snapshot && action('users', 'Share', 'Share', () => share(one, done)),
    one && removable && action('edit', 'Rename', 'Rename', () => rename(one, done)),
    removable && action('move', 'Move', null, () => relocate(entries, 'move', done)),
    action('copy', 'Copy', null, () => relocate(entries, 'copy', done)),
    removable && action('trash', 'Delete', 'Delete', () => remove(entries, done)),
  ].filter(Boolean);
}

const SelectionBar = ({ selection: { entries, clear }, context }) => entries.length > 0 && html`
  <div class="card row selection-bar" role="toolbar" aria-label="Selection">
    <${Button} kind="ghost" icon="close" label="Clear selection" onClick=${clear} />
    <strong class="grow" aria-live="polite">${count(entries.length)} selected</strong>
    <div class="row">
      ${actionsFor(entries, context).map(({ icon, title, onClick }) =>
        html`<${Button} key=${title} icon=${icon} onClick=${onClick}>${title}<//>`)}
    </div>
  </div>`;

/** Makes the title of a column a link that sorts by it, or reverses the order. */
function sortable(column, current, params) {
  if (!column.sort) return column;
  const order = { [column.sort]: 'ascending', [`-${column.sort}`]: 'descending' }[current];
  const descending = order ? order === 'ascending' : column.sort !== 'name';
  const target = href('files', { ...params, after: null, sort: (descending ? '-' : '') + column.sort });
  return { ...column, order, title: html`<a href=${target}>${column.title}<${Icon} name="chevron" /></a>` };
}

function Listing({ page, params, selection, linked, context }) {
  const nameCell = (entry) => html`
    <${EntryName} type=${entry.type} name=${entry.name} href=${link(entry.path)}>
      ${entry.hasShares && html`<${Badge} tone="info">Shared<//>`}
      ${entry.isPrivate && html`<${Badge}>Private<//>`}
      ${linked.has(entry.path) && html`<${Badge} tone="warn">Public link<//>`}
      ${entry.linkTarget && html`<div class="muted small">Link to <${Name} text=${entry.linkTarget} /></div>`}
      <${Summary} entry=${entry} />
    <//>`;
  const actionsCell = (entry) => actionsFor([entry], context)
    .filter(({ verb }) => verb)
    .map((action) => html`<${RowAction} key=${action.verb} ...${action} name=${entry.name} />`);
  const current = params.sort ?? (page.sorted ? 'name' : '');
  const columns = [
    selection.column,
    ...[{ title: 'Name', sort: 'name', kind: 'name', cell: nameCell }, ...DETAIL_COLUMNS]
      .map((column) => sortable(column, current, params)),
    { title: 'Actions', kind: 'actions', cell: actionsCell },
  ];
  const empty = html`
    <${Empty} icon="folder" title=${params.after ? 'No more items' : 'This folder is empty'}>
      ${context.can.write && 'Drop files or folders here to upload them.'}
    <//>`;
  return html`
    ${!page.sorted && html`
      <${Notice}>
        This large folder is listed in character order, which is faster.
        ${' '}<a href=${href('files', { ...params, after: null, sort: 'name' })}><u>Sort by name</u></a>
      <//>`}
    <div class="listing selectable" onKeyDown=${selection.onKeyDown}>
      <${Table} label="Files" columns=${columns} rows=${page.entries} empty=${empty} />
    </div>`;
}

/** `entry` is the folder's own status, without which it cannot be shared from here. */
export function Folder({ entry, place: { path, snapshot }, params, can }) {
  const { q: text, sort, after } = params;
  const query = useQuery(text ? null : '/api/files/list', { path, sort, after });
  const links = useQuery(snapshot ? null : '/api/links', { path });
  const selection = useSelection(query.data?.entries ?? []);
  function done() {
    selection.clear();
    query.reload();
    links.reload();
  }
  useLayoutEffect(() => onUploaded(path, query.reload), [path]);
  const linked = new Set(links.data?.map((it) => it.path));
  const context = { snapshot, can, done };
  const listing = (page) => html`<${Listing} ...${{ page, params, selection, linked, context }} />`;
  return html`
    <div class="row toolbar folder-tools">
      <${SearchForm} params=${params} />
      ${!text && html`
        <div class="row">
          <div class="phone-only"><${ParamSelect} label="Order" name="sort" options=${ORDERS} params=${params} /></div>
          <${Button} kind="ghost" icon="refresh" label="Refresh" onClick=${done} />
          ${can.manage && !snapshot && html`
            <a class="button ghost" href=${link(path, { view: 'diagnosis' })}><${Icon} name="info" />Diagnose</a>`}
          ${entry && !snapshot && html`<${Button} icon="users" onClick=${() => share(entry, done)}>Share<//>`}
          ${can.write && html`
            <${Button} icon="plus" onClick=${() => createFolder(path, query.reload)}>New folder<//>
            <${UploadButton} path=${path} />
            <${DropTarget} path=${path} />`}
        </div>`}
    </div>
    ${[...linked].some((it) => isWithin(path, it)) && html`
      <${Notice}>People who have a link can download what is in this folder.<//>`}
    <${Card} flush>
      ${text
        ? html`<${SearchResults} key=${text} path=${path} text=${text} />`
        : html`<${Async} query=${query}>${listing}<//><${Pager} page=${query.data} params=${params} />`}
    <//>
    ${!text && html`<${SelectionBar} selection=${selection} context=${context} />`}`;
}
