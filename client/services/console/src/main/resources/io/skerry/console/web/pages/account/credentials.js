// The credentials of one user, on the Account page and on the user's page for administrators.
import { get, session, signOut } from '../../lib/api.js';
import { capitalize, plural } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { ROLE_TITLES } from '../../lib/roles.js';
import { changeAndReload } from '../../ui/change.js';
import { Async, Badge, Button, Card, Empty, Notice, Table, Tabs, Time } from '../../ui/components.js';
import { confirm, toastError } from '../../ui/dialogs.js';

const MAX_NAMED = 8;

const KINDS = [
  {
    id: 'device',
    title: 'Devices',
    noun: 'device',
    icon: 'server',
    description: 'Computers that use the command line, sync or a mount.',
    effect: 'The device loses access within a minute and has to connect again. Files that it has copied stay on it.',
  },
  {
    id: 'session',
    title: 'Browsers',
    noun: 'browser session',
    icon: 'overview',
    description: 'Browsers that are signed in to the shared console.',
    effect: 'The browser is signed out within a minute. The keys, tokens, links and devices that it added end too.',
  },
  {
    id: 's3-key',
    title: 'S3 keys',
    noun: 'S3 key',
    icon: 'lock',
    description: 'Keys for S3 clients, such as the AWS command line or restic.',
    effect: 'Programs that use the key lose access within a minute, and its presigned URLs stop working.',
  },
  {
    id: 'token',
    title: 'Tokens',
    noun: 'access token',
    icon: 'lock',
    description: 'Secrets with which scripts and jobs act as the user for up to 30 days.',
    effect: 'Programs that use the token lose access within a minute.',
  },
  {
    id: 'link',
    title: 'Links',
    noun: 'share link',
    icon: 'link',
    description: 'Links with which anybody can download a file or folder. They are created on the Files page.',
    effect: 'The link stops working within a minute. Files that were downloaded cannot be taken back.',
  },
  {
    id: 'workload',
    title: 'Workloads',
    noun: 'workload binding',
    icon: 'layers',
    description: 'Service accounts that exchange their own tokens for access as the user.',
    effect: 'The workload loses access within a minute.',
    optional: true,
  },
];

const kindOf = (credential) => KINDS.find(({ id }) => id === credential.kind);
const pathOf = ({ scope }) => scope.path || (scope.namespace && `/${scope.namespace}${scope.directory ? '/…' : ''}`);
const nameOf = (it) => it.note || it.workload?.claims.subject || (it.kind === 'link' && pathOf(it)) || it.id;

function describe(it) {
  const owner = it.user === session.get().user ? '' : ` of ${it.user}`;
  return html`${capitalize(kindOf(it).noun)} <bdi><strong>${nameOf(it)}</strong></bdi>${owner}`;
}

const List = ({ items }) => html`
  <ul class="plain-list">
    ${items.slice(0, MAX_NAMED).map((item) => html`<li>${item}</li>`)}
    ${items.length > MAX_NAMED && html`<li>and ${items.length - MAX_NAMED} more</li>`}
  </ul>`;

async function revoke(credential, change) {
  const target = { kind: credential.kind, id: credential.id };
  const { revoked, invitations, invitedDevices } = await get('/api/credentials/revocation', target);
  const ended = [...revoked.slice(1).map(describe), ...invitations.map((it) => `Unused invitation for ${it}`)];
  const endsThisSession = revoked.some((it) => it.current);
  const { noun, effect } = kindOf(credential);
  confirm({
    title: `Revoke this ${noun}?`,
    message: html`
      <p>${describe(credential)}</p>
      <p>${effect}</p>
      ${endsThisSession && html`
        <${Notice} tone="danger" title="You are using it now">
          This console loses its access, and you may need a new invitation to get back in.
        <//>`}
      ${ended.length > 0 && html`
        <${Notice} tone="warn" title="These were created from it and are revoked too"><${List} items=${ended} /><//>`}
      ${invitedDevices.length > 0 && html`
        <${Notice} title="It invited ${plural(invitedDevices.length, 'device')}, which will keep working">
          <${List} items=${invitedDevices.map(describe)} />
        <//>`}`,
    action: 'Revoke',
    async onConfirm() {
      await change('/api/credentials/revoke', target, `Revoked the ${noun}`);
      if (endsThisSession) await signOut().catch(() => {});
    },
  });
}

function access(it) {
  if (it.role !== 'user') return ROLE_TITLES[it.role];
  const path = pathOf(it);
  return html`<p>${it.scope.readOnly ? 'Read only' : 'Read and write'}${path && html`: <bdi>${path}</bdi>`}</p>`;
}

const columns = (kind, change) => [
  {
    title: 'Name',
    cell: (it) => html`
      <p>
        <bdi><strong>${nameOf(it)}</strong></bdi>
        ${it.current && html` <${Badge} tone="info">${kind.id === 'session' ? 'This browser' : 'In use here'}<//>`}
      </p>
      ${nameOf(it) !== it.id && html`<code class="muted">${it.id}</code>`}`,
  },
  kind.id === 'workload' && {
    title: 'Subject',
    cell: ({ workload: { claims } }) => html`<p>${claims.subject}</p><p class="muted small">${claims.issuer}</p>`,
  },
  { title: 'Access', cell: access },
  { title: 'Created', cell: (it) => html`<${Time} value=${it.created} />` },
  { title: 'Last active', cell: (it) => html`<${Time} value=${it.current ? Date.now() : it.lastActive} />` },
  kind.id !== 'device' && { title: 'Expires', cell: (it) => html`<${Time} value=${it.expires} />` },
  {
    title: 'Actions',
    kind: 'actions',
    cell: (it) => html`
      <${Button} small label="Revoke ${nameOf(it)}" onClick=${() => revoke(it, change).catch(toastError)}>Revoke<//>`,
  },
];

/** Shows a query of `/api/credentials`. `hrefOf(kind)` is the URL of a tab, and `actions[kind]` its buttons. */
export function Credentials({ query, tab, hrefOf, actions = {} }) {
  const kind = KINDS.find(({ id }) => id === tab) ?? KINDS[0];
  const rows = ({ id }) => query.data?.credentials.filter((it) => it.kind === id).reverse() ?? [];
  const tabs = KINDS.filter((it) => !it.optional || it === kind || rows(it).length > 0).map((it) => ({
    id: it.id,
    href: hrefOf(it.id),
    title: rows(it).length > 0 ? html`${it.title} <${Badge}>${rows(it).length}<//>` : it.title,
  }));
  return html`
    <${Tabs} label="Credentials" tabs=${tabs} current=${kind.id} />
    <${Card} flush title=${kind.title} description=${kind.description} actions=${actions[kind.id]}>
      <${Async} query=${query}>${() => html`
        <${Table} stacked label=${kind.title} columns=${columns(kind, changeAndReload(query))} rows=${rows(kind)}
          rowKey=${(it) => it.id} empty=${html`<${Empty} icon=${kind.icon} title="No ${kind.noun}s" />`} />`}
      <//>
    <//>`;
}
