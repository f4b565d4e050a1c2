import { capitalize } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { isOperator } from '../../lib/roles.js';
import { Async, Badge, Button, Card, Empty, Notice, Table } from '../../ui/components.js';
import { confirm, Dialog, Field, FormDialog, openDialog } from '../../ui/dialogs.js';

const ROLES = [
  ['reader', 'Reader: list and read'],
  ['writer', 'Writer: also change files'],
  ['owner', 'Owner: also grant roles'],
];

const title = (grantee) => capitalize(grantee.replace(':', ' '));

function GranteeField() {
  const options = ({ users, groups }) =>
    ['', 'everybody', ...groups.map((it) => `group:${it.name}`), ...users.map((it) => `user:${it.name}`)]
      .map((grantee) => [grantee, title(grantee)]);
  return html`
    <${Async} query=${useQuery('/api/accounts')}>
      ${(accounts) => html`<${Field} label="User or group" name="grantee" required options=${options(accounts)} />`}
    <//>`;
}

/** Returns a dialog that lists the access beyond the role that was just set, if there is any. */
function remainingAccess(grantee, { higherRoles, remaining }) {
  const reasons = [
    ...Object.entries(higherRoles).map(([other, role]) => `${title(other)} has the role ${role}.`),
    ...remaining.map((it) => `${title(it.grantee)} has a ${it.role} share of ${it.path ?? 'a deleted directory'}.`),
  ];
  return reasons.length > 0 && html`
    <${Dialog} title="${title(grantee)} still has more access">
      ${reasons.map((reason) => html`<${Notice} tone="warn">${reason}<//>`)}
      ${remaining.length > 0 && html`<p>To end a share, use <code>skerry share remove</code>.</p>`}
    <//>`;
}

export function Grants({ namespace: { name, roles }, change }) {
  async function grant(fields) {
    const result = await change('/api/namespaces/grant', { name, ...fields }, `Updated the grants of /${name}`);
    return { dialog: remainingAccess(fields.grantee, result) };
  }
  const edit = (grantee) => openDialog(html`
    <${FormDialog} title=${grantee ? `${title(grantee)} in /${name}` : `Grant access to /${name}`} action="Grant"
      onSubmit=${(fields) => grant({ grantee, ...fields })}>
      <${Field} label="Role" name="role" options=${ROLES} initial=${roles[grantee]} />
      ${!grantee && html`<${GranteeField} />`}
    <//>`);
  const remove = (grantee) => confirm({
    title: 'Remove this grant?',
    message: `${title(grantee)} loses access to /${name} within a minute, unless another grant applies.`,
    action: 'Remove',
    onConfirm: () => grant({ grantee, role: 'none' }),
  });
  const columns = [
    { title: 'Grantee', cell: title },
    { title: 'Role', cell: (grantee) => html`<${Badge}>${capitalize(roles[grantee])}<//>` },
    !isOperator() && {
      title: 'Actions',
      kind: 'actions',
      cell: (grantee) => html`
        <${Button} small kind="ghost" icon="edit" label="Change ${grantee}" onClick=${() => edit(grantee)} />
        <${Button} small kind="ghost" icon="trash" label="Remove ${grantee}" onClick=${() => remove(grantee)} />`,
    },
  ];
  return html`
    <${Card} flush title="Grants" description="The highest role applies. File permissions restrict it further."
      actions=${!isOperator() && html`<${Button} small icon="plus" onClick=${() => edit()}>Add grant<//>`}>
      <${Table} label="Grants" columns=${columns} rowKey=${String}
        rows=${Object.keys(roles).filter((grantee) => roles[grantee] !== 'none').sort()}
        empty=${html`<${Empty} icon="lock" title="No grants" />`} />
    <//>`;
}
