// A `tone` is 'ok', 'warn', 'danger', 'info' or 'neutral'.
import { useState } from 'preact/hooks';
import { dateTime, relativeTime } from '../lib/format.js';
import { html } from '../lib/html.js';
import { seesCluster } from '../lib/roles.js';
import { Icon } from './icons.js';

const TONE_ICONS = { ok: 'ok', warn: 'alert', danger: 'alert' };

/** The children are the page's actions. */
export const PageHeader = ({ title, description, children }) => html`
  <header class="page-header">
    <div>
      <h1>${title}</h1>
      ${description && html`<p class="muted">${description}</p>`}
    </div>
    <div class="row">${children}</div>
  </header>`;

/** `flush` removes the padding, as a table requires. */
export const Card = ({ title, description, actions, flush, children }) => html`
  <section class="card">
    ${title && html`
      <header>
        <div>
          <h2>${title}</h2>
          ${description && html`<p class="muted small">${description}</p>`}
        </div>
        <div class="row">${actions}</div>
      </header>`}
    <div class=${flush ? 'card-flush' : 'card-body'}>${children}</div>
  </section>`;

export const Stat = ({ label, value, children }) => html`
  <div class="card stat">
    <div class="muted">${label}</div>
    <div class="stat-value">${value}</div>
    <div class="muted small">${children}</div>
  </div>`;

/** `kind` is 'primary', 'danger' or 'ghost'. `label` is the accessible name, required if there is only an icon. */
export const Button = ({ kind = '', small, icon, label, children, ...rest }) => html`
  <button type="button" class="button ${kind} ${small ? 'small' : ''} ${children ? '' : 'square'}"
    aria-label=${label} title=${label} ...${rest}>
    ${icon && html`<${Icon} name=${icon} />`}${children}
  </button>`;

export const Badge = ({ tone = 'neutral', children }) => html`<span class="badge tone-${tone}">${children}</span>`;

export const Notice = ({ tone = 'info', title, children }) => html`
  <div class="notice tone-${tone}" role=${tone === 'danger' ? 'alert' : 'status'}>
    <${Icon} name=${TONE_ICONS[tone] ?? 'info'} />
    <div>${title && html`<strong>${title}</strong>`}<div>${children}</div></div>
  </div>`;

function usageTone(share) {
  if (share >= 90) return 'danger';
  return share >= 80 ? 'warn' : 'info';
}

/** A bar that changes color as it fills, unless it has a `tone`. The part `other` of the value is gray. */
export function Meter({ value, max, other = 0, label, tone }) {
  const shareOf = (part) => (max > 0 ? Math.min(100, (100 * part) / max) : 0);
  const share = shareOf(value);
  return html`
    <div class="meter tone-${tone ?? usageTone(share)}" role="meter" aria-label=${label}
      aria-valuemin="0" aria-valuemax="100" aria-valuenow=${Math.round(share)}>
      <div style=${{ width: `${shareOf(value - other)}%` }} />
      ${other > 0 && html`<div class="other" style=${{ width: `${shareOf(other)}%` }} />`}
    </div>`;
}

/**
 * A column is `{ title, cell(row), kind }`, where the optional `kind` is 'number' or 'actions'; one that is false is
 * omitted, and the one that the rows are sorted by has an `order`. With `stacked`, a phone shows each row as a list of
 * titles and values.
 */
export function Table({ label, columns: all, rows, rowKey = (row) => row.name, empty, stacked }) {
  const columns = all.filter(Boolean);
  if (rows.length === 0 && empty) return empty;
  return html`
    <div class="table-scroll" role="group" aria-label=${label} tabindex="0">
      <table class="table ${stacked ? 'stacked' : ''}" aria-label=${label}>
        <thead>
          <tr>
            ${columns.map(({ title, kind, order }) => html`
              <th scope="col" class=${kind} aria-sort=${order}>
                <span class=${kind === 'actions' ? 'sr-only' : ''}>${title}</span>
              </th>`)}
          </tr>
        </thead>
        <tbody>
          ${rows.map((row) => html`
            <tr key=${rowKey(row)}>
              ${columns.map(({ title, cell, kind }) => html`
                <td class=${kind} data-title=${stacked ? title : null}>${cell(row)}</td>`)}
            </tr>`)}
        </tbody>
      </table>
    </div>`;
}

/** Shows `items`, a list of `[name, value]`. */
export const Properties = ({ items }) => html`
  <dl class="properties">${items.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;

/** A tab is `{ id, title, href }`. Tabs are links, so that history and bookmarks work. */
export const Tabs = ({ label, tabs, current }) => html`
  <nav class="tabs" aria-label=${label}>
    ${tabs.map((tab) => html`<a href=${tab.href} aria-current=${tab.id === current ? 'page' : null}>${tab.title}</a>`)}
  </nav>`;

export const Time = ({ value, fallback = 'Never' }) =>
  value == null
    ? html`<span class="muted">${fallback}</span>`
    : html`<time datetime=${new Date(value).toISOString()} title=${dateTime(value)}>${relativeTime(value)}</time>`;

export function CopyButton({ text, label = 'Copy' }) {
  const [outcome, setOutcome] = useState();
  async function copy() {
    setOutcome(await navigator.clipboard.writeText(text).then(() => 'Copied', () => 'Copy failed'));
    setTimeout(setOutcome, 2000);
  }
  return html`
    <${Button} small kind="ghost" icon="copy" label=${outcome ?? label} aria-live="polite" onClick=${copy}>
      ${outcome}
    <//>`;
}

export const CommandLine = ({ text, label = 'Copy command' }) =>
  html`<div class="command"><code>${text}</code><${CopyButton} text=${text} label=${label} /></div>`;

export const Loading = () => html`
  <div class="skeleton" role="status"><span class="sr-only">Loading</span><div /><div /><div /></div>`;

export const Empty = ({ icon = 'info', title, children }) => html`
  <div class="empty"><${Icon} name=${icon} /><strong>${title}</strong><div class="stack muted">${children}</div></div>`;

const ERROR_TITLES = {
  0: 'The console is not responding',
  403: 'Permission denied',
  404: 'Not found',
  503: 'The cluster is unavailable',
};

export const errorTitle = (error) =>
  // Servers also use NOT_PERMITTED for changes that are unsafe for any caller.
  error.code === 'NOT_PERMITTED' ? 'Not permitted' : ERROR_TITLES[error.status] ?? 'The request failed';

export const ErrorState = ({ error, retry }) => html`
  <div role="alert">
    <${Empty} icon=${error.status === 403 ? 'lock' : 'alert'} title=${errorTitle(error)}>
      <p>${error.message}</p>
      ${error.status === 503 && html`
        <p>Retrying automatically. ${seesCluster() && html`See <a href="#/overview">Overview</a> for advice.`}</p>`}
      ${retry && error.status !== 403 && html`<div><${Button} onClick=${retry}>Try again<//></div>`}
    <//>
  </div>`;

/** Shows the state of a `useQuery` result. Its child is a function of the data. */
export function Async({ query: { data, error, loading, reload }, children }) {
  if (loading) return html`<${Loading} />`;
  if (data === undefined) return html`<${ErrorState} error=${error} retry=${reload} />`;
  return html`
    ${error && html`<${Notice} tone="warn" title="Showing the last known state">${error.message}<//>`}
    ${children(data)}`;
}
