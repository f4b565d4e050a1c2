import { useState } from 'preact/hooks';
import { bytes, count, percent } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { changeAndReload } from '../../ui/change.js';
import { Async, Button, Card, Meter, Notice, Properties } from '../../ui/components.js';
import { Field, FormDialog, openDialog } from '../../ui/dialogs.js';

/** `text` describes the limit if the usage is unknown. */
export function QuotaUsage({ used, limit, format, text = 'none' }) {
  if (!limit) return html`<div class="muted small">${text === 'none' ? 'No limit' : `Limit of ${text}`}</div>`;
  return html`
    <div class="muted small">${percent(used, limit)} of ${format(limit)}</div>
    <${Meter} label="Quota used" value=${used} max=${limit} />`;
}

/** Edits `limits`, which has a `path` and the texts `bytes` and `inodes`. */
export function openQuotaDialog(limits, onSubmit) {
  const initial = (text) => (text === 'none' ? '' : text);
  const submit = (fields) => onSubmit({ bytes: fields.bytes.trim() || 'none', inodes: fields.inodes || 'none' });
  openDialog(html`
    <${FormDialog} title="Quota of ${limits.path}" action="Save" onSubmit=${submit}>
      <${Field} label="Data" name="bytes" initial=${initial(limits.bytes)} placeholder="No limit"
        hint="A size such as 500 GiB, excluding redundancy." />
      <${Field} label="Inodes" name="inodes" type="number" min="1" initial=${initial(limits.inodes)}
        placeholder="No limit" hint="Files, directories and links." />
      <p class="muted">The trash counts toward a quota. Near a namespace's limit, its oldest entries are purged.</p>
    <//>`);
}

function DirectoryQuota({ effective, inherited, limits, change }) {
  const { path } = limits;
  const save = (fields) => change('/api/quota', { path, ...fields }, `Updated the quota of ${path}`);
  const usage = (used, limit, format) => html`${format(used)}<${QuotaUsage} ...${{ used, limit, format }} />`;
  return html`
    ${inherited && html`<p>The quota of the enclosing directory <strong>${effective.name}</strong> applies.</p>`}
    ${effective?.scanning && html`<${Notice}>The quota is enforced once the scan of this directory ends.<//>`}
    ${effective ? html`
      <${Properties} items=${[
        ['Data', usage(effective.contentBytes, effective.quotaBytes, bytes)],
        ['Inodes', usage(effective.inodes, effective.quotaInodes, count)],
      ]} />` : html`<p class="muted">No directory quota applies to ${path}.</p>`}
    <div><${Button} small icon="edit" onClick=${() => openQuotaDialog(limits, save)}>Set directory quota<//></div>`;
}

export function DirectoryQuotas({ name }) {
  const [path, setPath] = useState(null);
  const query = useQuery(path && '/api/quota', { path }, { every: 15_000 });
  function lookUp(event) {
    event.preventDefault();
    setPath(event.target.elements.directory.value);
    query.reload();
  }
  return html`
    <${Card} title="Directory quotas" description="Enter a directory to see or set its limits.">
      <div class="stack">
        <form class="row" onSubmit=${lookUp}>
          <input class="grow" name="directory" aria-label="Directory" defaultValue="/${name}/" required />
          <${Button} type="submit">Look up<//>
        </form>
        ${path && html`
          <${Async} query=${query}>
            ${(quota) => html`<${DirectoryQuota} ...${quota} change=${changeAndReload(query)} />`}
          <//>`}
      </div>
    <//>`;
}
