import { dateTime } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { shell } from '../../lib/shell.js';
import { CommandLine, Notice } from '../../ui/components.js';
import { Dialog } from '../../ui/dialogs.js';

/** Shows the sites at which a new credential does not work. */
export const MirrorWarnings = ({ of = [] }) => of.map((it) => html`<${Notice} tone="warn">${it}<//>`);

/** Shows the response of `/api/users/invite`. */
export const Invitation = ({ title, token, link, expires, newGroups, loopbackOnly, mirrorWarnings }) => html`
  <${Dialog} title=${title}>
    <p>
      The invitation works once, for anybody who has it, until ${dateTime(expires)}. Keep it private. It is not shown
      again.
    </p>
    ${link && html`<h3>To sign in with a browser</h3><${CommandLine} text=${link} label="Copy link" />`}
    <h3>${link ? 'Or to' : 'To'} connect a computer</h3>
    <${CommandLine} text=${shell`skerry join ${token}`} />
    ${newGroups.map((it) => html`<${Notice} tone="warn">Created the group ${it.name}${it.suggestion}<//>`)}
    <${MirrorWarnings} of=${mirrorWarnings} />
    ${loopbackOnly && html`
      <${Notice} tone="warn" title="Other machines cannot join">
        The server listens only on loopback. See <code>--host</code> in <code>skerry server standalone --help</code>.
      <//>`}
  <//>`;
