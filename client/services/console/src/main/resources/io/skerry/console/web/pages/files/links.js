import { useState } from 'preact/hooks';
import { post } from '../../lib/api.js';
import { capitalize } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { Async, Button, CopyButton, errorTitle, Notice, Time } from '../../ui/components.js';
import { Field, toastMirrorWarnings } from '../../ui/dialogs.js';
import { Icon } from '../../ui/icons.js';
import { Name } from './names.js';

const LIFETIMES = [[1, '1 day'], [7, '7 days'], [30, '30 days'], [90, '90 days'], [365, '1 year']];

function LinkForm({ isFile, busy, onCreate, onCancel }) {
  function submit(event) {
    event.preventDefault();
    const { days, password, note } = Object.fromEntries(new FormData(event.target));
    onCreate({ days: Number(days), password, note });
  }
  return html`
    <form class="stack" onSubmit=${submit}>
      <p class="muted small">
        ${isFile
          ? 'The link serves the newest content. It ends if the file is renamed, moved or deleted.'
          : 'The link includes everything in the folder that you can read, also what is added later.'}
      </p>
      <${Field} label="Expires after" name="days" options=${LIFETIMES} initial="7" />
      <${Field} label="Password (optional)" name="password" type="password" minlength="8" maxlength="256"
        autocomplete="new-password" hint="At least 8 characters. Send it separately from the link." />
      <${Field} label="Note (optional)" name="note" maxlength="200" hint="Visitors do not see it." />
      <div class="row">
        <${Button} type="submit" kind="primary" aria-busy=${busy}>Create link<//>
        <${Button} onClick=${onCancel}>Cancel<//>
      </div>
    </form>`;
}

/** `url` is known only for a link that was just created. */
const LinkRow = ({ link: { path, user, note, expires, password, revocable }, here, url, onRevoke }) => html`
  <li>
    <${Icon} name=${password ? 'lock' : 'link'} />
    <div class="grow">
      ${note || `Anybody with the link${password ? ' and password' : ''}`}
      <div class="muted small">
        ${path !== here && html`For <${Name} text=${path} /> · `}Created by ${user} · Expires <${Time} value=${expires} />
      </div>
      ${url && html`
        <div class="command"><code id="link-url">${url}</code><${CopyButton} text=${url} label="Copy link" /></div>
        <div class="muted small">Copy the link now. It is not stored, and cannot be shown again.</div>`}
    </div>
    ${revocable && html`<${Button} small onClick=${onRevoke}>Revoke<//>`}
  </li>`;

/** The part of the share dialog that publishes a file or folder to people without an account. */
export function LinkSection({ entry: { path, type }, onChange }) {
  const query = useQuery('/api/links', { path });
  const check = useQuery('/api/links/check', { path }).data;
  const refusal = check?.refusal;
  const [{ editing, busy, error }, setState] = useState({});
  const [urls, setUrls] = useState({});
  async function change(action, body) {
    if (busy) return;
    setState({ editing, busy: true });
    try {
      const { id, url, mirrorWarnings } = await post(`/api/links/${action}`, body);
      toastMirrorWarnings(mirrorWarnings);
      if (url) setUrls({ ...urls, [id]: url });
      setState({});
    } catch (failure) {
      setState({ editing, error: failure });
    }
    query.reload();
    onChange?.();
  }
  const content = (links) => html`
    ${links.length > 0 && html`
      <ul class="members" aria-label="Links">
        ${links.map((link) => html`
          <${LinkRow} key=${link.id} link=${link} here=${path} url=${urls[link.id]}
            onRevoke=${() => change('revoke', { id: link.id })} />`)}
      </ul>`}
    ${refusal && html`<p class="muted small">${capitalize(refusal)}.</p>`}
    ${!refusal && editing && html`
      <${LinkForm} isFile=${type !== 'directory'} busy=${busy}
        onCreate=${(terms) => change('create', { path, ...terms })} onCancel=${() => setState({})} />`}
    ${check && !refusal && !editing && html`
      <div class="row">
        <${Button} icon="link" onClick=${() => setState({ editing: true })}>New link<//>
        <span class="muted small">Anybody who has it can view and download.</span>
      </div>`}`;
  return html`
    <section class="stack">
      <h3>Links</h3>
      <${Async} query=${query}>${content}<//>
      ${error && html`<${Notice} tone="danger" title=${errorTitle(error)}>${error.message}<//>`}
    </section>`;
}
