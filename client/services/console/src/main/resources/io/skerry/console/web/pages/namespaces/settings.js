import { post } from '../../lib/api.js';
import { capitalize } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { isAdmin } from '../../lib/roles.js';
import { Async, Button, Card, Properties } from '../../ui/components.js';
import { Confirmation, Field, FormDialog, openDialog } from '../../ui/dialogs.js';
import { openQuotaDialog } from './quotas.js';

const LOSSES = {
  'trash-entries': 'files in the trash',
  'scheduled-snapshots': 'scheduled snapshots',
  'file-versions': 'file versions',
};

const title = (name) => capitalize(name.replaceAll('-', ' '));

/** Sends only the changed fields, so that concurrent changes to the others survive. */
async function save({ name, settings }, fields, change) {
  const changed = Object.entries(fields).filter(([key, value]) => value !== settings[key]);
  if (changed.length === 0) return undefined;
  const request = { name, settings: Object.fromEntries(changed) };
  const send = () => change('/api/namespaces/update', request, `Updated /${name}`);
  const losses = await post('/api/namespaces/losses', request);
  if (losses.length === 0) return send();
  const lost = new Intl.ListFormat('en').format(losses.map((it) => LOSSES[it]));
  const dialog = html`
    <${Confirmation} title="Change the retention of /${name}?" action="Change retention" onConfirm=${send}
      message=${`Existing ${lost} beyond the new limits are deleted permanently.`} />`;
  return { dialog };
}

export function editQuota(namespace, change) {
  const { name, settings } = namespace;
  openQuotaDialog(
    { path: `/${name}`, bytes: settings['quota-bytes'], inodes: settings['quota-inodes'] },
    ({ bytes, inodes }) => save(namespace, { 'quota-bytes': bytes, 'quota-inodes': inodes }, change),
  );
}

/** One field for each row of the table of settings. */
function Fields({ settings }) {
  const field = ({ name, syntax, choices, description }) => html`
    <${Field} label=${title(name)} name=${name} initial=${settings[name]} required placeholder=${syntax}
      options=${choices.length > 0 ? choices : undefined}
      hint=${choices.length > 0 ? description : html`<code>${syntax}</code> ${description}`} />`;
  return html`
    <${Async} query=${useQuery('/api/namespaces/settings')}>
      ${(table) => html`<div class="grid">${table.map(field)}</div>`}
    <//>`;
}

export function Settings({ namespace, change }) {
  const { name, settings } = namespace;
  const edit = () => openDialog(html`
    <${FormDialog} wide title="Settings of /${name}" action="Save"
      onSubmit=${(fields) => save(namespace, fields, change)}>
      <${Fields} settings=${settings} />
    <//>`);
  const items = [
    ...Object.entries(settings).map(([key, value]) => [title(key), value]),
    ['Metadata group', namespace.metadataGroup],
  ];
  return html`
    <${Card} title="Settings" description="Redundancy, retention and limits."
      actions=${isAdmin() && html`<${Button} small icon="edit" onClick=${edit}>Edit settings<//>`}>
      <${Properties} items=${items} />
    <//>`;
}
