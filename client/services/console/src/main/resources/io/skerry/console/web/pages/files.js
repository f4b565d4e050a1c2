import { useEffect, useState } from 'preact/hooks';
import { post } from '../lib/api.js';
import { html } from '../lib/html.js';
import { useQuery } from '../lib/query.js';
import { isAdmin } from '../lib/roles.js';
import { Async, Button, Card, Empty, Notice, PageHeader, Tabs } from '../ui/components.js';
import { Icon } from '../ui/icons.js';
import { Diagnosis } from './files/diagnosis.js';
import { FileView } from './files/file.js';
import { Folder } from './files/folder.js';
import { EntryName, Name } from './files/names.js';
import { ancestors, link, locate, nameOf } from './files/paths.js';
import { previewRestore } from './files/restore.js';
import { ACCESS } from './files/sharing.js';
import { SnapshotChanges, Snapshots } from './files/snapshots.js';
import { Trash } from './files/trash.js';
import { History } from './files/versions.js';

/** Loads what the user may do at a path. Until that is known, and if it fails, nothing is offered. */
const useAccess = (path) => useQuery('/api/files/access', { path }).data ?? {};

const Tiles = ({ title, children }) => html`
  <section class="stack places" aria-label=${title}><h2>${title}</h2><ul class="tiles">${children}</ul></section>`;

const Tile = ({ icon, path, children }) => html`
  <li class="card"><${EntryName} icon=${icon} name=${nameOf(path)} href=${link(path)}>${children}<//></li>`;

function MyFiles({ path, params }) {
  return html`
    <div class="row toolbar">
      <div><h2>My files</h2><p class="muted small">Other users see only what you share.</p></div>
      <a class="button ghost" href=${link(path, { view: 'trash' })}><${Icon} name="trash" />Trash</a>
    </div>
    <${Folder} place=${locate(path)} params=${params} can=${useAccess(path)} />`;
}

function Places({ places: { home, homePath, shared, namespaces }, params, reload }) {
  const [failure, setFailure] = useState();
  useEffect(() => {
    if (home === 'missing') post('/api/files/create-home').then(reload, setFailure);
  }, [home]);
  if (home === 'unavailable' && shared.length + namespaces.length === 0) {
    return html`
      <${Card} flush>
        <${Empty} icon="folder" title="No files yet">
          ${isAdmin()
            ? html`<p>Create a namespace under <a href="#/namespaces">Namespaces</a>.</p>`
            : 'Folders that others share with you appear here.'}
        <//>
      <//>`;
  }
  return html`
    ${shared.length > 0 && html`
      <${Tiles} title="Shared with you">
        ${shared.map(({ path, role, grantor, file }) => html`
          <${Tile} key=${path} icon=${file ? 'file' : 'folder'} path=${path}>
            <div class="muted small">From ${grantor} · ${ACCESS[role]}</div>
          <//>`)}
      <//>`}
    ${namespaces.length > 0 && html`
      <${Tiles} title="Namespaces">${namespaces.map((name) => html`<${Tile} icon="layers" path="/${name}" />`)}<//>`}
    ${home === 'ready' && html`<${MyFiles} path=${homePath} params=${params} />`}
    ${home === 'taken' && html`
      <${Notice} tone="warn" title="You have no folder of your own">
        ${homePath} belongs to another account. Ask an administrator to rename it or to give it to you.
      <//>`}
    ${failure && home === 'missing' && html`
      <${Notice} tone="warn" title="Your own folder could not be created">${failure.message}<//>`}`;
}

function Landing({ params }) {
  const query = useQuery('/api/files/places');
  return html`
    <${PageHeader} title="Files" />
    <${Async} query=${query}>${(places) => html`<${Places} ...${{ places, params }} reload=${query.reload} />`}<//>`;
}

function Breadcrumbs({ path, view }) {
  const steps = ancestors(path);
  const title = (step) => step.title ?? html`<${Name} text=${nameOf(step.path)} />`;
  return html`
    <nav class="breadcrumbs" aria-label="Breadcrumbs">
      <a href=${link()}>Files</a>
      ${steps.map((step) => html`
        <${Icon} name="chevron" />
        ${step === steps.at(-1)
          ? html`<h1>${title(step)}</h1>`
          : html`<a href=${link(step.path, { view })}>${title(step)}</a>`}`)}
    </nav>`;
}

/** Shows the folder or file at a path, following a symbolic link. */
function Browse({ place, params, can }) {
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
          ${can.manage && html`
            <${Button} small icon="restore" onClick=${() => previewRestore(snapshot, livePath)}>
              Restore this ${folder ? 'folder' : 'file'}
            <//>`}
        </div>
      <//>`}
    <${folder ? Folder : FileView} entry=${entry} place=${place} params=${params} can=${can}
      reload=${query.reload} />`;
}

const VIEWS = new Map([['history', History], ['trash', Trash], ['diagnosis', Diagnosis]]);

function selectView({ inSnapshots, snapshot }, { view, from }) {
  if (!inSnapshots) return [view === 'trash' ? 'trash' : 'browse', VIEWS.get(view) ?? Browse];
  if (snapshot) return ['snapshots', Browse];
  return ['snapshots', from ? SnapshotChanges : Snapshots];
}

function PathPage({ place, params }) {
  const can = useAccess(place.path);
  const [tab, view] = selectView(place, params);
  const folder = place.inSnapshots ? place.root : can.folder ?? place.path;
  const tabs = [
    { id: 'browse', title: 'Browse', href: link(folder) },
    { id: 'trash', title: 'Trash', href: link(folder, { view: 'trash' }) },
    (can.snapshots || place.inSnapshots) && { id: 'snapshots', title: 'Snapshots', href: link(place.snapshots) },
  ];
  return html`
    <${Breadcrumbs} path=${place.path} view=${tab === 'trash' ? 'trash' : null} />
    <${Tabs} label="Views" tabs=${tabs.filter(Boolean)} current=${tab} />
    <${view} key=${place.path} place=${place} params=${params} can=${can} />`;
}

export function FilesPage({ params }) {
  const place = locate(params.path ?? '/');
  return html`<${place.namespace ? PathPage : Landing} place=${place} params=${params} />`;
}
