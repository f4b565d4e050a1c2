import { useState } from 'preact/hooks';
import { post, session } from '../lib/api.js';
import { plural } from '../lib/format.js';
import { html } from '../lib/html.js';
import { useQuery } from '../lib/query.js';
import { isAdmin, ROLE_TITLES } from '../lib/roles.js';
import { href } from '../lib/router.js';
import { changeAndReload } from '../ui/change.js';
import { Async, Badge, Button, Card, Empty, PageHeader, Table, Tabs, Time } from '../ui/components.js';
import { confirm, Field, FormDialog, openDialog } from '../ui/dialogs.js';
import { Credentials } from './account/credentials.js';
import { Invitation } from './account/invitation.js';

const TABS = [
  { id: 'users', title: 'Users', href: href('users') },
  { id: 'groups', title: 'Groups', href: href('users', { tab: 'groups' }) },
];
const ROLES = [['user', 'User'], ['operator', 'Operator (read-only)'], ['admin', 'Administrator']];

const splitNames = (text) => text.split(/[\s,]+/).filter(Boolean);
const badges = (names) => html`<div class="row">${names.map((name) => html`<${Badge}>${name}<//>`)}</div>`;

const ProviderBadge = ({ state }) =>
  state === 'active' ? html`<${Badge}>SSO<//>` : html`<${Badge} tone="warn">SSO: ${state.replace('-', ' ')}<//>`;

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

function invite(user, query) {
  async function submit({ name = user.name, groups = '', role }) {
    const invitation = await (user
      ? post('/api/users/add-device', { name, role })
      : post('/api/users/invite', { name, groups: splitNames(groups), role }));
    query.reload();
    const title = `Invitation for ${invitation.newUser ? 'the new' : 'the existing'} user ${name}`;
    return { dialog: html`<${Invitation} title=${title} ...${invitation} />` };
  }
  openDialog(html`
    <${FormDialog} title=${user ? `Add a device for ${user.name}` : 'Invite a user'} action="Create invitation"
      onSubmit=${submit}>
      ${!user && html`
        <${Field} label="Name" name="name" required hint="For a new account; the name must be unused." />
        <${Field} label="Groups" name="groups" hint="Names, separated by commas. Missing groups are created." />`}
      <${Field} label="Role" name="role" options=${ROLES} hint="For the browser or computer that accepts it." />
    <//>`);
}

function transfer(change) {
  const submit = ({ from, to }) => change('/api/users/transfer', { from, to }, `Transferred the files of ${from}`);
  openDialog(html`
    <${FormDialog} title="Transfer a person's files" action="Transfer" onSubmit=${submit}>
      <${Field} label="From" name="from" required hint="The name of a present or deleted user, or a user ID." />
      <${Field} label="To" name="to" required hint="Gets the files, roles and shares. This cannot be undone." />
    <//>`);
}

const revoke = ({ name }, change) => confirm({
  title: `Revoke the credentials of ${name}?`,
  message: 'All devices, browsers, keys, tokens and links of this user stop working within a minute. Files remain.',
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

const userColumns = (change, query) => [
  {
    title: 'Name',
    cell: ({ name, provider }) => html`
      <strong>${isAdmin() ? html`<a href=${href('users', { name })}>${name}</a>` : name}</strong>
      ${name === session.get().user && html` <${Badge} tone="info">You<//>`}
      ${provider && html` <${ProviderBadge} ...${provider} />`}`,
  },
  { title: 'Role', cell: ({ role }) => ROLE_TITLES[role] ?? html`<span class="muted">Not signed in</span>` },
  { title: 'Last active', cell: (user) => html`<${Time} value=${user.lastActive} />` },
  { title: 'User ID', cell: (user) => user.uid },
  { title: 'Groups', cell: (user) => badges([...new Set([user.group, ...user.groups])]) },
  isAdmin() && {
    title: 'Actions',
    kind: 'actions',
    cell: (user) => html`
      <${Button} small label="Add device for ${user.name}" onClick=${() => invite(user, query)}>Add device<//>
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

function OneUser({ name, tab }) {
  const query = useQuery('/api/credentials', { user: name });
  return html`
    <${PageHeader} title=${html`<a href=${href('users')}>Users</a> / ${name}`}
      description="Everything that has access as this user.">
      <a class="button" href=${href('audit', { user: name })}>Show audit records</a>
    <//>
    <${Credentials} query=${query} tab=${tab} hrefOf=${(id) => href('users', { name, tab: id })} />`;
}

export const UsersPage = ({ params }) =>
  html`<${params.name && isAdmin() ? OneUser : Accounts} ...${params} />`;

function Accounts(params) {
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
      ${isAdmin() && (showGroups ? html`
        <${Button} kind="primary" icon="plus" onClick=${() => createGroup(change)}>New group<//>` : html`
        <${Button} onClick=${() => createUser(change)}>New user<//>
        <${Button} onClick=${() => transfer(change)}>Transfer files<//>
        <${Button} kind="primary" icon="plus" onClick=${() => invite(null, query)}>Invite user<//>`)}
    <//>
    <${Tabs} label="Accounts" tabs=${TABS} current=${tab.id} />
    <${Card} flush>
      <${Async} query=${query}>${(accounts) => html`
        <${Table} stacked label=${tab.title} columns=${(showGroups ? groupColumns : userColumns)(change, query)}
          rows=${rows(accounts)} empty=${html`<${Empty} icon="users" title="No matching ${tab.id}" />`} />`}
      <//>
    <//>`;
}
