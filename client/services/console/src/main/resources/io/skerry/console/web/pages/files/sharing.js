import { useState } from 'preact/hooks';
import { post, session } from '../../lib/api.js';

import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { Async, Button, errorTitle, Notice } from '../../ui/components.js';
import { Dialog, openDialog } from '../../ui/dialogs.js';
import { Icon } from '../../ui/icons.js';
import { RowAction } from './controls.js';
import { LinkSection } from './links.js';
import { Name } from './names.js';
import { isWithin } from './paths.js';

export const ACCESS = { reader: 'Can view', writer: 'Can edit' };

/** Turns `user:NAME` or `group:NAME` into a label. */
export const granteeName = (grantee) => grantee.replace(/^user:/, '').replace(/^group:(.*)/, '$1 (group)');

/** Returns the warning that `skerry share add` prints. */
const warnings = ({ path, openToEverybody }) =>
  openToEverybody ? [`Every user can open this, because everybody has a role in /${path.split('/')[1]}.`] : [];

const AccessSelect = (props) => html`
  <select ...${props}>
    ${Object.entries(ACCESS).map(([role, title]) => html`<option value=${role}>${title}</option>`)}
  </select>`;

function AddForm({ busy, onAdd }) {
  const { users = [], groups = [] } = useQuery('/api/shares/grantees').data ?? {};
  const others = users.filter((name) => name !== session.get().user);
  const grantees = [...others.map((name) => `user:${name}`), ...groups.map((name) => `group:${name}`)];
  async function submit(event) {
    event.preventDefault();
    const form = event.target;
    const typed = form.elements.grantee.value.trim();
    const name = typed.replace(/^(user|group):| \(group\)$/, '');
    const isGroup = /^group:| \(group\)$/.test(typed) || (groups.includes(typed) && !users.includes(typed));
    const added = await onAdd(`${isGroup ? 'group' : 'user'}:${name}`, form.elements.access.value);
    if (added) form.elements.grantee.value = '';
  }
  return html`
    <form class="row share-form" onSubmit=${submit}>
      <input class="grow" name="grantee" list="grantees" placeholder="User or group" aria-label="User or group" required
        autocomplete="off" autocapitalize="off" spellcheck=${false} />
      <datalist id="grantees">${grantees.map((it) => html`<option value=${granteeName(it)} />`)}</datalist>
      <${AccessSelect} name="access" aria-label="Access" />
      <${Button} type="submit" kind="primary" aria-busy=${busy}>Add<//>
    </form>`;
}

function Member({ share: { path, grantee, role, grantor }, inherited, editable, removable, onChange }) {
  const name = granteeName(grantee);
  const origin = inherited ? html`Through <${Name} text=${path} />` : `Added by ${grantor}`;
  return html`
    <li>
      <${Icon} name=${grantee.startsWith('group:') ? 'users' : 'user'} />
      <div class="grow">
        ${name}<div class="muted small">${origin}</div>
      </div>
      ${editable
        ? html`
          <${AccessSelect} aria-label="Access of ${name}" value=${role}
            onChange=${(event) => onChange(grantee, event.target.value)} />`
        : html`<span class="muted">${ACCESS[role]}</span>`}
      ${removable && html`<${RowAction} icon="close" verb="Remove" name=${name} onClick=${() => onChange(grantee)} />`}
    </li>`;
}

function PeopleSection({ entry: { path, type, isPrivate }, onChange }) {
  const query = useQuery('/api/shares', { path });
  const can = useQuery('/api/files/access', { path }).data;
  const [{ busy, error, notes = [] }, setState] = useState({});
  /** Removes the share unless there is a `role`. Returns whether the change succeeded. */
  async function change(grantee, role) {
    if (busy) return false;
    setState({ busy: true });
    try {
      const result = await post(role ? '/api/shares/add' : '/api/shares/remove', { path, grantee, role });
      setState({ notes: warnings(result) });
      return true;
    } catch (failure) {
      if (role && failure.status === 400 && grantee.startsWith('user:')) {
        failure.message += '. A colleague appears here after signing in for the first time.';
      }
      setState({ error: failure });
      return false;
    } finally {
      query.reload();
      onChange?.();
    }
  }
  function members(all) {
    const shares = all.filter((share) => (isPrivate ? share.path === path : isWithin(path, share.path)));
    if (shares.length === 0) return html`<p class="muted">Not shared with any user or group.</p>`;
    const member = (share, inherited = share.path !== path) => html`
      <${Member} key=${share.path + share.grantee} share=${share} inherited=${inherited} onChange=${change}
        editable=${!inherited && can?.share}
        removable=${!inherited && (can?.share || share.grantor === session.get().user)} />`;
    return html`<ul class="members" aria-label="Shares">${shares.map((share) => member(share))}</ul>`;
  }
  const reason = `You may not share this ${type === 'directory' ? 'folder' : 'file'} with other users or groups.`;
  return html`
    <section class="stack">
      <h3>Users and groups</h3>
      ${isPrivate && html`<p class="muted small">Private: the shares and links of the folders above do not apply.</p>`}
      ${can?.share && html`<${AddForm} busy=${busy} onAdd=${change} />`}
      ${error && html`<${Notice} tone="danger" title=${errorTitle(error)}>${error.message}<//>`}
      ${notes.map((note) => html`<${Notice} tone="warn">${note}<//>`)}
      <${Async} query=${query}>${members}<//>
      ${can && !can.share && html`<p class="muted small">${reason}</p>`}
    </section>`;
}

const ShareDialog = ({ entry, onChange }) => html`
  <${Dialog} title=${html`Share <${Name} text=${entry.name || entry.path} />`}>
    <${PeopleSection} entry=${entry} onChange=${onChange} />
    <${LinkSection} entry=${entry} onChange=${onChange} />
  <//>`;

/** Opens the share dialog of a file or folder, given its status. Calls `onChange`, if any, after each change. */
export const share = (entry, onChange) => openDialog(html`<${ShareDialog} entry=${entry} onChange=${onChange} />`);
