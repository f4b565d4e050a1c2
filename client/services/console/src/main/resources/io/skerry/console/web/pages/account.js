import { post, session, site } from '../lib/api.js';
import { dateTime } from '../lib/format.js';
import { html } from '../lib/html.js';
import { useQuery } from '../lib/query.js';
import { href } from '../lib/router.js';
import { shell } from '../lib/shell.js';
import { Button, Card, CommandLine, Notice, PageHeader } from '../ui/components.js';
import { Dialog, Field, FormDialog, openDialog, toastError } from '../ui/dialogs.js';
import { Credentials } from './account/credentials.js';
import { Invitation, MirrorWarnings } from './account/invitation.js';

const SHOWN_ONCE = html`<${Notice} tone="warn">Copy the secret now. It is not shown again.<//>`;

const S3_KEY = {
  title: 'New S3 key',
  path: '/api/credentials/s3-key',
  lifetimes: [[0, 'Never'], [30, 'In 30 days'], [90, 'In 90 days'], [365, 'In a year']],
  result: ({ endpoint, certificate, profile, mirrorWarnings }) => html`
    <${Dialog} title="Your S3 key">
      ${SHOWN_ONCE}
      <${MirrorWarnings} of=${mirrorWarnings} />
      <p>Add this profile to <code>~/.aws/config</code>. Other S3 clients take the same values.</p>
      <${CommandLine} text=${profile} label="Copy profile" />
      ${certificate && html`
        <p>
          <a href="data:application/x-pem-file,${encodeURIComponent(certificate)}" download="skerry-s3.pem">
            Download the gateway's certificate</a>, and run this in the folder where you keep it:
        </p>
        <${CommandLine} text=${'aws configure set ca_bundle "$PWD/skerry-s3.pem" --profile skerry'} />`}
      <p>Then try it:</p>
      <${CommandLine} text="aws --profile skerry s3 ls" />
      ${!endpoint && html`
        <${Notice} tone="warn" title="The endpoint is unknown">
          No S3 gateway has started yet. Ask an administrator for its URL.
        <//>`}
    <//>`,
};

const TOKEN = {
  title: 'New token',
  path: '/api/credentials/token',
  lifetimes: [[1, 'In a day'], [7, 'In 7 days'], [30, 'In 30 days']],
  result: ({ token, status, mirrorWarnings }) => html`
    <${Dialog} title="Your access token">
      ${SHOWN_ONCE}
      <${MirrorWarnings} of=${mirrorWarnings} />
      <p>With this variable, <code>skerry</code> needs no other setup until ${dateTime(status.expires)}.</p>
      <${CommandLine} text=${shell`export SKERRY_TOKEN=${token}`} />
    <//>`,
};

function CreateButton({ kind: { title, path, lifetimes, result }, onCreate }) {
  async function submit({ note, days, directory, readOnly }) {
    const created = await post(path, { note, days: Number(days), path: directory || '/', readOnly: Boolean(readOnly) });
    onCreate();
    return { dialog: result(created) };
  }
  const open = () => openDialog(html`
    <${FormDialog} title=${title} action="Create" onSubmit=${submit}>
      <${Field} label="Name" name="note" required maxlength="200" hint="What it is for, such as nightly backup." />
      <${Field} label="Expires" name="days" options=${lifetimes} />
      <${Field} label="Limit to a folder" name="directory" placeholder="Everything that you can access"
        hint="A path such as /home/${session.get().user}/reports." />
      <${Field} type="checkbox" label="Read only" name="readOnly" />
    <//>`);
  return html`<${Button} small kind="primary" icon="plus" onClick=${open}>${title}<//>`;
}

async function inviteDevice() {
  const invitation = await post('/api/users/add-device', { name: session.get().user, role: 'user' });
  openDialog(html`<${Invitation} title="Connect a device" ...${invitation} />`);
}

const ConnectDevice = ({ consoleUrl }) => html`
  <${Card} title="Connect a device" description="For a Linux computer on which Skerry is installed.">
    <ol class="steps">
      ${consoleUrl ? html`
        <li>
          <p>Run this command on the computer.</p>
          <${CommandLine} text=${site.get().loginCommand ?? shell`skerry login ${consoleUrl}`} />
        </li>
        <li><p><a href="${consoleUrl}/#/connect">Confirm the code</a> that it shows.</p></li>` : html`
        <li>
          <p>Run a join command on the computer.</p>
          <${Button} small onClick=${() => inviteDevice().catch(toastError)}>Create join command<//>
        </li>`}
      <li>
        <p>Keep a local copy of a folder in sync, or mount it. Replace the paths with your own.</p>
        <${CommandLine} text=${shell`skerry sync add ~/Skerry /home/${session.get().user} --start`} />
        <${CommandLine} text=${shell`mkdir -p ~/mounted && skerry mount /home/${session.get().user} ~/mounted`} />
      </li>
    </ol>
  <//>`;

export function AccountPage({ params: { tab = 'device' } }) {
  const query = useQuery('/api/credentials', {}, { every: 15_000 });
  const actions = {
    's3-key': html`<${CreateButton} kind=${S3_KEY} onCreate=${query.reload} />`,
    token: html`<${CreateButton} kind=${TOKEN} onCreate=${query.reload} />`,
  };
  return html`
    <${PageHeader} title="My account" description="Everything that has access as ${session.get().user}." />
    <${Credentials} query=${query} tab=${tab} hrefOf=${(id) => href('account', { tab: id })} actions=${actions} />
    ${tab === 'device' && query.data && html`<${ConnectDevice} consoleUrl=${query.data.consoleUrl} />`}`;
}
