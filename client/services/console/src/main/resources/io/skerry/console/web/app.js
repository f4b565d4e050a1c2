import { render } from 'preact';
import { useErrorBoundary, useLayoutEffect, useRef } from 'preact/hooks';
import { session, signIn, signOut } from './lib/api.js';
import { html } from './lib/html.js';
import { href, route } from './lib/router.js';
import { theme, toggleTheme } from './lib/theme.js';
import { FilesPage } from './pages/files.js';
import { UploadPanel } from './pages/files/uploads.js';
import { NamespacesPage } from './pages/namespaces.js';
import { NodesPage } from './pages/nodes.js';
import { OverviewPage } from './pages/overview.js';
import { SyncPage } from './pages/sync.js';
import { UsersPage } from './pages/users.js';
import { Button, ErrorState, Notice, PageHeader } from './ui/components.js';
import { closeDialogs, Overlays } from './ui/dialogs.js';
import { Icon } from './ui/icons.js';

const PAGES = [
  { id: 'overview', title: 'Overview', icon: 'overview', view: OverviewPage },
  { id: 'nodes', title: 'Nodes', icon: 'server', view: NodesPage },
  { id: 'files', title: 'Files', icon: 'folder', view: FilesPage },
  { id: 'sync', title: 'Sync and mirrors', icon: 'sync', view: SyncPage },
  { id: 'namespaces', title: 'Namespaces', icon: 'layers', view: NamespacesPage },
  { id: 'users', title: 'Users and groups', icon: 'users', view: UsersPage },
];
const NOT_FOUND = {
  title: 'Page not found',
  view: () => html`<${PageHeader} title="Page not found" description="Choose a page from the navigation." />`,
};
const ROLES = { admin: 'Administrator', operator: 'Operator', user: 'User' };

function Sidebar({ page, identity }) {
  const dark = theme.use() === 'dark';
  return html`
    <header class="sidebar">
      <div class="brand" title="Cluster ${identity.cluster}"><img src="/logo.svg" alt="" />Skerry</div>
      <nav aria-label="Main">
        ${PAGES.map(({ id, title, icon }) => html`
          <a href=${href(id)} aria-current=${id === page ? 'page' : null}><${Icon} name=${icon} />${title}</a>`)}
      </nav>
      <div class="identity">
        <div>
          <strong>${identity.user}</strong>
          <div class="muted small">${ROLES[identity.role] ?? identity.role}</div>
        </div>
        <${Button} kind="ghost" icon=${dark ? 'sun' : 'moon'} label="Use ${dark ? 'light' : 'dark'} theme"
          id="theme" onClick=${toggleTheme} />
        <${Button} kind="ghost" icon="logout" label="Sign out" onClick=${signOut} />
      </div>
    </header>`;
}

function Page({ view, params }) {
  const [error, retry] = useErrorBoundary((failure) => console.error(failure));
  return error ? html`<${ErrorState} error=${error} retry=${retry} />` : html`<${view} params=${params} />`;
}

function Shell({ identity, page, params }) {
  const { title, view } = PAGES.find(({ id }) => id === page) ?? NOT_FOUND;
  const main = useRef();
  const focusMain = () => main.current.focus({ preventScroll: true });
  useLayoutEffect(() => {
    document.title = `${title} · Skerry`;
    scrollTo(0, 0);
    focusMain();
  }, [page]);
  useLayoutEffect(() => {
    // The link that was followed may be gone.
    if (document.activeElement === document.body) focusMain();
    return closeDialogs;
  }, [params]);
  return html`
    <div class="shell">
      <${Sidebar} page=${page} identity=${identity} />
      <main ref=${main} class="stack" tabindex="-1"><${Page} key=${page} view=${view} params=${params} /></main>
    </div>
    <${UploadPanel} />
    <${Overlays} />`;
}

const SignedOut = ({ reason }) => html`
  <main class="signed-out card stack">
    <img src="/logo.svg" alt="" />
    <h1>Sign in to Skerry</h1>
    ${reason && html`<${Notice}>${reason}.<//>`}
    <p class="muted">
      Open the login link that <code>skerry console</code> printed. For a new link, press Enter in its terminal.
    </p>
  </main>`;

function App() {
  const { page, params } = route.use();
  const identity = session.use();
  const loggingIn = page === 'login';
  useLayoutEffect(() => {
    if (loggingIn) signIn(params.token).then(() => location.replace(href('overview')));
    else if (!identity) signIn();
  }, [loggingIn]);
  if (!identity || loggingIn) return null;
  return identity.user
    ? html`<${Shell} identity=${identity} page=${page} params=${params} />`
    : html`<${SignedOut} reason=${identity.reason} />`;
}

render(html`<${App} />`, document.getElementById('app'));
