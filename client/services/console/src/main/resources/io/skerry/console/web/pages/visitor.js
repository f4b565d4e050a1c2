// What the anonymous visitor of a share link sees. Paths start with a name that stands for the link's target.
import { useEffect, useState } from 'preact/hooks';
import { download, linkRefusal, linkSecret, unlockLink } from '../lib/api.js';
import { bytes, capitalize, dateTime } from '../lib/format.js';
import { html } from '../lib/html.js';
import { useQuery } from '../lib/query.js';
import { href, route } from '../lib/router.js';
import { theme, toggleTheme } from '../lib/theme.js';
import { Button, Card, Empty, Loading, Notice, Table, Time } from '../ui/components.js';
import { Field, Overlays, toastError } from '../ui/dialogs.js';
import { downloadFile, RowAction } from './files/controls.js';
import { EntryName, Name, printable } from './files/names.js';
import { Preview } from './files/preview.js';

const linkTo = (path, after) => href(`link/${linkSecret}`, { path, after });

const save = (path, type) =>
  type === 'directory' ? download('/api/files/zip', {}, { paths: [path] }).catch(toastError) : downloadFile(path);

const Message = ({ title, children }) => html`
  <main class="signed-out card stack"><img src="/logo.svg" alt="" /><h1>${title}</h1>${children}</main>`;

function PasswordPrompt() {
  const [{ busy, error }, setState] = useState({});
  function submit(event) {
    event.preventDefault();
    if (busy) return;
    setState({ busy: true });
    unlockLink(event.target.elements.password.value).catch((failure) => setState({ error: failure }));
  }
  return html`
    <${Message} title="This link needs a password">
      <form class="stack" onSubmit=${submit}>
        <${Field} label="Password" name="password" type="password" required autofocus maxlength="256" />
        ${error && html`<${Notice} tone="danger">${capitalize(error.message)}.<//>`}
        <div><${Button} type="submit" kind="primary" aria-busy=${busy}>Open<//></div>
      </form>
    <//>`;
}

function Failure({ error, nested }) {
  const gone = error.status === 403 || error.status === 404 || error.status === 409;
  return html`
    <${Card}>
      <${Empty} icon=${gone ? 'lock' : 'alert'} title=${gone ? 'Not available' : 'Temporarily unavailable'}>
        <p>${gone ? 'This has been moved or deleted, or the link does not include it.' : 'Try again in a few minutes.'}</p>
        ${nested && html`<a href=${linkTo()}>Back to the start</a>`}
      <//>
    <//>`;
}

function Listing({ path, after }) {
  const { data, error } = useQuery('/api/visit/list', { path, after });
  if (!data) return error ? html`<${Failure} error=${error} />` : html`<${Loading} />`;
  const child = ({ name }) => `${path}/${name}`;
  const columns = [
    { title: 'Name', cell: (it) => html`<${EntryName} type=${it.type} name=${it.name} href=${linkTo(child(it))} />` },
    { title: 'Size', kind: 'number', cell: (it) => it.type !== 'directory' && bytes(it.size) },
    { title: 'Modified', kind: 'wide-only', cell: (it) => html`<${Time} value=${it.mtime} />` },
    {
      title: 'Actions',
      kind: 'actions',
      cell: (it) => html`
        <${RowAction} icon="download" verb="Download" name=${it.name} onClick=${() => save(child(it), it.type)} />`,
    },
  ];
  const rows = data.entries.toSorted((a, b) => (b.type === 'directory') - (a.type === 'directory'));
  return html`
    <${Card} flush>
      <${Table} label="Files" columns=${columns} rows=${rows}
        empty=${html`<${Empty} icon="folder" title="This folder is empty" />`} />
      ${(after || data.next) && html`
        <nav class="pager row" aria-label="Pages">
          ${after && html`<a class="button small" href=${linkTo(path)}>First</a>`}
          ${data.next && html`<a class="button small" href=${linkTo(path, data.next)}>Next</a>`}
        </nav>`}
    <//>`;
}

function Target({ params }) {
  const { data, error } = useQuery('/api/visit', { path: params.path });
  useEffect(() => {
    if (data) document.title = `${printable(data.entry.name)} · Skerry`;
    scrollTo(0, 0);
  }, [data, params]);
  if (!data) return error ? html`<${Failure} error=${error} nested=${params.path} />` : html`<${Loading} />`;
  const { root, expires, entry } = data;
  const path = params.path ?? root;
  const names = path.split('/');
  const above = names.slice(0, -1).map((name, index) => ({ name, path: names.slice(0, index + 1).join('/') }));
  const isFolder = entry.type === 'directory';
  return html`
    <header class="row toolbar">
      <div class="visitor-title">
        <nav class="breadcrumbs" aria-label="Path">
          ${above.slice(root.split('/').length - 1).map((it) => html`
            <a href=${linkTo(it.path)}><${Name} text=${it.name} /></a><span aria-hidden="true">/</span>`)}
          <h1><${Name} text=${entry.name} /></h1>
        </nav>
        <p class="muted small">${!isFolder && `${bytes(entry.size)} · `}Available until ${dateTime(expires)}</p>
      </div>
      <${Button} kind="primary" icon="download" onClick=${() => save(path, entry.type)}>
        ${isFolder ? 'Download all' : 'Download'}
      <//>
    </header>
    ${isFolder
      ? html`<${Listing} path=${path} after=${params.after} />`
      : html`<${Card} flush><${Preview} path=${path} linkTo=${linkTo} /><//>`}`;
}

export function VisitorPage() {
  const { params } = route.use();
  const refusal = linkRefusal.use();
  const dark = theme.use() === 'dark';
  if (refusal?.code === 'PASSWORD_REQUIRED') return html`<${PasswordPrompt} />`;
  if (refusal) {
    return html`
      <${Message} title="This link does not work">
        <p class="muted">It has expired, was revoked or is incomplete. Ask the person who sent it for a new one.</p>
      <//>`;
  }
  return html`
    <div class="visitor stack">
      <header class="row toolbar">
        <div class="brand"><img src="/logo.svg" alt="" />Skerry</div>
        <${Button} kind="ghost" icon=${dark ? 'sun' : 'moon'} label="Use ${dark ? 'light' : 'dark'} theme"
          id="theme" onClick=${toggleTheme} />
      </header>
      <main class="stack"><${Target} params=${params} /></main>
    </div>
    <${Overlays} />`;
}
