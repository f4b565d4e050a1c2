import { useState } from 'preact/hooks';
import { post, session } from '../lib/api.js';
import { plural } from '../lib/format.js';
import { html } from '../lib/html.js';
import { useQuery } from '../lib/query.js';
import { isAdmin } from '../lib/roles.js';
import { href } from '../lib/router.js';
import { changeAndReload } from '../ui/change.js';
import {
  Async, Badge, Button, Card, CommandLine, Empty, Notice, PageHeader, Table, Tabs, Time,
} from '../ui/components.js';
import { confirm, Dialog, Field, FormDialog, openDialog } from '../ui/dialogs.js';

const TABS = [
  { id: 'users', title: 'Users', href: href('users') },
  { id: 'groups', title: 'Groups', href: href('users', { tab: 'groups' }) },
];
const ROLES = [['user', 'User'], ['operator', 'Operator (read-only)'], ['admin', 'Administrator']];

const splitNames = (text) => text.split(/[\s,]+/).filter(Boolean);
const badges = (names) => html`<div class="row">${names.map((name) => html`<${Badge}>${name}<//>`)}</div>`;

const IdField = (props) =>
  html`<${Field} type="number" min="1" max="4294967294" placeholder="Automatic" ...${props} />`;

const GroupsField = ({ initial }) => html`
  <${Field} label="Supplementary groups" name="groups" initial=${initial} hint="Names, separated by commas." />`;

function createUser(change) {
  const submit = ({ name, uid, groups }) =>
    change('/api/users/create', { name, uid: Number(uid), groups: splitNames(groups) }, `Created user ${name}`);
  openDialog(html`
    <${FormDialog} title="New user" action="Create" onSubmit=${submit}>
      <${Field} label="Name" name="name" required />
      <${IdField} label="User ID" name="uid" hint="For mounts, use the same ID as on the user's machine." />
      <${GroupsField} />
    <//>`);
}

function createGroup(change) {
  const submit = ({ name, gid }) => change('/api/groups/create', { name, gid: Number(gid) }, `Created group ${name}`);
  openDialog(html`
    <${FormDialog} title="New group" action="Create" onSubmit=${submit}>
      <${Field} label="Name" name="name" required />
      <${IdField} label="Group ID" name="gid" />
    <//>`);
}

function editGroups({ name, groups, provider }, change) {
  const submit = (form) => change('/api/users/groups', { name, groups: splitNames(form.groups) }, `Updated ${name}`);
  openDialog(html`
    <${FormDialog} title="Groups of ${name}" action="Save" onSubmit=${submit}>
      <${GroupsField} initial=${(provider?.manualGroups ?? groups).join(', ')} />
      ${provider?.mappedGroups.length > 0 && html`
        <p class="muted">The identity provider also grants: ${provider.mappedGroups.join(', ')}.</p>`}
    <//>`);
}

function createToken({ name }) {
  async function submit({ role }) {
    const { token, loopbackOnly } = await post('/api/users/token', { name, role });
    const dialog = html`
      <${Dialog} title="Join command for ${name}">
        <p>Send this command over a private channel. It works once, within an hour, and is not shown again.</p>
        <${CommandLine} text="skerry join ${token}" />
        ${loopbackOnly && html`
          <${Notice} tone="warn" title="Other machines cannot join">
            The server listens only on loopback.
            See <code>--host</code> in <code>skerry server standalone --help</code>.
          <//>`}
      <//>`;
    return { dialog };
  }
  openDialog(html`
    <${FormDialog} title="Join token for ${name}" action="Create token" onSubmit=${submit}>
      <${Field} label="Role" name="role" options=${ROLES} hint="Applies to the machine that joins with this token." />
    <//>`);
}

const revoke = ({ name }, change) => confirm({
  title: `Revoke the credentials of ${name}?`,
  message: 'All machines of this user lose access within a minute and need new join tokens. Files remain.',
  action: 'Revoke',
  onConfirm: () => change('/api/users/revoke', { name }, `Revoked the credentials of ${name}`),
});

const deleteUser = ({ name, uid }, change) => confirm({
  title: `Delete user ${name}?`,
  message: `The account, its credentials and its grants are deleted permanently. Files keep user ID ${uid}.`,
  action: 'Delete user',
  typeName: name,
  onConfirm: () => change('/api/users/delete', { name }, `Deleted user ${name}`),
});

const deleteGroup = ({ name, gid, members }, change) => confirm({
  title: `Delete group ${name}?`,
  message: `The group has ${plural(members.length, 'member')}. It is deleted permanently, with its grants. `
    + `Files keep group ID ${gid}.`,
  action: 'Delete group',
  typeName: name,
  onConfirm: () => change('/api/groups/delete', { name, removeMembers: members.length > 0 }, `Deleted group ${name}`),
});

const userColumns = (change) => [
  {
    title: 'Name',
    cell: ({ name }) =>
      html`<strong>${name}</strong> ${name === session.get().user && html`<${Badge} tone="info">You<//>`}`,
  },
  { title: 'User ID', cell: (user) => user.uid },
  { title: 'Groups', cell: (user) => badges([...new Set([user.group, ...user.groups])]) },
  { title: 'Last revoked', cell: (user) => html`<${Time} value=${user.revokedAt} />` },
  isAdmin() && {
    title: 'Actions',
    kind: 'actions',
    cell: (user) => html`
      <${Button} small label="Join token for ${user.name}" onClick=${() => createToken(user)}>Join token<//>
      <${Button} small label="Groups of ${user.name}" onClick=${() => editGroups(user, change)}>Groups<//>
      <${Button} small label="Revoke ${user.name}" onClick=${() => revoke(user, change)}>Revoke<//>
      <${Button} small kind="ghost" icon="trash" label="Delete user ${user.name}"
        onClick=${() => deleteUser(user, change)} />`,
  },
];

const groupColumns = (change) => [
  { title: 'Name', cell: (group) => html`<strong>${group.name}</strong>` },
  { title: 'Group ID', cell: (group) => group.gid },
  { title: 'Members', cell: (group) => badges(group.members) },
  isAdmin() && {
    title: 'Actions',
    kind: 'actions',
    cell: (group) => html`
      <${Button} small kind="ghost" icon="trash" label="Delete group ${group.name}"
        onClick=${() => deleteGroup(group, change)} />`,
  },
];

const withMembers = ({ users, groups }) => groups.map((group) => ({
  ...group,
  members: users.filter((it) => it.group === group.name || it.groups.includes(group.name)).map((it) => it.name),
}));

export function UsersPage({ params }) {
  const query = useQuery('/api/accounts');
  const [filter, setFilter] = useState('');
  const change = changeAndReload(query);
  const showGroups = params.tab === 'groups';
  const tab = TABS[showGroups ? 1 : 0];
  const rows = (accounts) => (showGroups ? withMembers(accounts) : accounts.users)
    .filter((it) => it.name.includes(filter))
    .sort((a, b) => a.name.localeCompare(b.name));
  return html`
    <${PageHeader} title="Users and groups" description="Accounts and their credentials.">
      <input type="search" aria-label="Filter by name" placeholder="Filter by name"
        onInput=${(event) => setFilter(event.target.value.trim())} />
      <${Button} kind="primary" icon="plus" onClick=${() => (showGroups ? createGroup : createUser)(change)}>
        ${showGroups ? 'New group' : 'New user'}
      <//>
    <//>
    <${Tabs} label="Accounts" tabs=${TABS} current=${tab.id} />
    <${Card} flush>
      <${Async} query=${query}>${(accounts) => html`
        <${Table} label=${tab.title} columns=${(showGroups ? groupColumns : userColumns)(change)} rows=${rows(accounts)}
          empty=${html`<${Empty} icon="users" title="No matching ${tab.id}" />`} />`}
      <//>
    <//>`;
}
