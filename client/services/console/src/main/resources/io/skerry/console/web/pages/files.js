import { html } from '../lib/html.js';
import { useQuery } from '../lib/query.js';
import { Async, Button, Card, Empty, Notice, PageHeader, Table, Tabs, Time } from '../ui/components.js';
import { Icon } from '../ui/icons.js';
import { Diagnosis } from './files/diagnosis.js';
import { FileView } from './files/file.js';
import { Folder } from './files/folder.js';
import { EntryName, Name } from './files/names.js';
import { link, locate } from './files/paths.js';
import { previewRestore } from './files/restore.js';
import { SnapshotChanges, Snapshots } from './files/snapshots.js';
import { Trash } from './files/trash.js';
import { DeletedFiles, History } from './files/versions.js';

const ROOT_COLUMNS = [
  { title: 'Namespace', cell: (it) => html`<${EntryName} icon="layers" name=${it.name} href=${link(it.path)} />` },
  { title: 'Owner', cell: (it) => it.owner },
  { title: 'Group', cell: (it) => it.group },
  { title: 'Modified', cell: (it) => html`<${Time} value=${it.mtime} />` },
];

function Roots() {
  const empty = html`
    <${Empty} icon="layers" title="No namespaces">
      <p>Create one under <a href="#/namespaces">Namespaces</a>, or ask an administrator for access.</p>
    <//>`;
  return html`
    <${PageHeader} title="Files" description="Choose a namespace to see its files, snapshots and trash." />
    <${Card} flush>
      <${Async} query=${useQuery('/api/files/roots')}>
        ${(rows) => html`<${Table} label="Namespaces" columns=${ROOT_COLUMNS} rows=${rows} empty=${empty} />`}
      <//>
    <//>`;
}

function Breadcrumbs({ names }) {
  const title = (name, depth) => (depth === 1 && name === '.snapshots' ? 'Snapshots' : html`<${Name} text=${name} />`);
  return html`
    <nav class="breadcrumbs" aria-label="Breadcrumbs">
      <a href=${link()}>Files</a>
      ${names.map((name, depth) => html`
        <${Icon} name="chevron" />
        ${depth === names.length - 1
          ? html`<h1>${title(name, depth)}</h1>`
          : html`<a href=${link(`/${names.slice(0, depth + 1).join('/')}`)}>${title(name, depth)}</a>`}`)}
    </nav>`;
}

/** Shows the folder or file at a path, following a symbolic link. */
function Browse({ place, params }) {
  const { path, snapshot, livePath } = place;
  const query = useQuery('/api/files/stat', { path });
  const entry = query.data;
  if (!entry) return html`<${Card} flush><${Async} query=${query} /><//>`;
  const folder = entry.type === 'directory';
  return html`
    ${snapshot && html`
      <${Notice}>
        <div class="row toolbar">
          <span>You are viewing the read-only snapshot <strong><${Name} text=${snapshot} /></strong>.</span>
          <${Button} small icon="restore" onClick=${() => previewRestore(snapshot, livePath)}>
            Restore this ${folder ? 'folder' : 'file'}
          <//>
        </div>
      <//>`}
    <${folder ? Folder : FileView} entry=${entry} place=${place} params=${params} />`;
}

const VIEWS = new Map([['history', History], ['deleted', DeletedFiles], ['trash', Trash], ['diagnosis', Diagnosis]]);

function selectView({ inSnapshots, snapshot }, { view, from }) {
  if (!inSnapshots) return [view === 'trash' ? 'trash' : 'browse', VIEWS.get(view) ?? Browse];
  if (snapshot) return ['snapshots', Browse];
  return ['snapshots', from ? SnapshotChanges : Snapshots];
}

export function FilesPage({ params }) {
  const place = locate(params.path ?? '/');
  if (!place.namespace) return html`<${Roots} />`;
  const [tab, view] = selectView(place, params);
  const tabs = [
    { id: 'browse', title: 'Browse', href: link(place.root) },
    { id: 'snapshots', title: 'Snapshots', href: link(place.snapshots) },
    { id: 'trash', title: 'Trash', href: link(place.root, { view: 'trash' }) },
  ];
  return html`
    <${Breadcrumbs} names=${place.names} />
    <${Tabs} label="Namespace" tabs=${tabs} current=${tab} />
    <${view} key=${place.path} place=${place} params=${params} />`;
}
