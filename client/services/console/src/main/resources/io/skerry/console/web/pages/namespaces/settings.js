import { html } from '../../lib/html.js';
import { Button, Card, Properties } from '../../ui/components.js';
import { Confirmation, Field, FormDialog, openDialog } from '../../ui/dialogs.js';
import { openQuotaDialog } from './quotas.js';

const REPLICAS = { type: 'number', min: 1, max: 9, required: true };
const RETAINED = { type: 'number', min: 0, placeholder: 'Disabled' };
const FIELDS = [
  { name: 'replicas', label: 'Replicas', hint: 'Can only be raised.', ...REPLICAS },
  { name: 'min-replicas', label: 'Minimum replicas', hint: 'Durable before a write returns.', ...REPLICAS },
  { name: 'compression', label: 'Compression', hint: 'Applies to new data.', options: ['zstd', 'none'] },
  { name: 'trash', label: 'Trash retention', hint: 'Such as 12h or 7d.', placeholder: 'Disabled' },
  { name: 'versions', label: 'Versions per file', ...RETAINED },
  { name: 'snapshots-hourly', label: 'Hourly snapshots kept', ...RETAINED },
  { name: 'snapshots-daily', label: 'Daily snapshots kept', ...RETAINED },
  { name: 'snapshots-weekly', label: 'Weekly snapshots kept', ...RETAINED },
];

function mayDeleteHistory(key, before, after) {
  if (key === 'trash') return before !== '';
  return (key === 'versions' || key.startsWith('snapshots-')) && Number(after) < Number(before);
}

/** Sends only the changed fields, so that concurrent changes to the others survive. */
function save({ name, settings }, fields, change) {
  const changed = Object.entries(fields).filter(([key, value]) => value !== settings[key]);
  if (changed.length === 0) return undefined;
  const send = () =>
    change('/api/namespaces/update', { name, settings: Object.fromEntries(changed) }, `Updated /${name}`);
  if (!changed.some(([key, value]) => mayDeleteHistory(key, settings[key], value))) return send();
  const dialog = html`
    <${Confirmation} title="Change the retention of /${name}?" action="Change retention" onConfirm=${send}
      message="Existing snapshots, versions and trash beyond the new limits are deleted permanently." />`;
  return { dialog };
}

export function editQuota(namespace, change) {
  const { name, settings } = namespace;
  openQuotaDialog(
    { path: `/${name}`, bytes: settings['quota-bytes'], inodes: settings['quota-inodes'] },
    ({ bytes, inodes }) => save(namespace, { 'quota-bytes': bytes, 'quota-inodes': inodes }, change),
  );
}

export function Settings({ namespace, change }) {
  const { name, settings, sites, erasureCoding: code } = namespace;
  const edit = () => openDialog(html`
    <${FormDialog} title="Settings of /${name}" action="Save" onSubmit=${(fields) => save(namespace, fields, change)}>
      <div class="grid">${FIELDS.map((field) => html`<${Field} initial=${settings[field.name]} ...${field} />`)}</div>
    <//>`);
  const items = [
    ...FIELDS.map((field) => [field.label, settings[field.name] || 'Disabled']),
    ['Erasure coding', code ? `rs-${code.data}-${code.parity}` : 'Disabled'],
    ['Replica sites', sites.replicaSites.join(', ') || 'Anywhere'],
    ['Metadata group', namespace.metadataGroup],
  ];
  return html`
    <${Card} title="Settings" description="Redundancy and retention."
      actions=${html`<${Button} small icon="edit" onClick=${edit}>Edit settings<//>`}>
      <${Properties} items=${items} />
    <//>`;
}
