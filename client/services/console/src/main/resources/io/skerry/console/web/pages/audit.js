import { capitalize, dateTime } from '../lib/format.js';
import { html } from '../lib/html.js';
import { useQuery } from '../lib/query.js';
import { href, navigate } from '../lib/router.js';
import { Async, Badge, Button, Card, Empty, Notice, PageHeader, Table } from '../ui/components.js';
import { Field } from '../ui/dialogs.js';

const RESULTS = [['', 'Any'], ['done', 'Done'], ['denied', 'Denied'], ['failed', 'Failed']];
const TONES = { done: 'ok', denied: 'danger', failed: 'warn' };

const aside = (text) => html`<div class="muted small nowrap">${text}</div>`;
const detail = (text) => text && html`<p class="muted small">${text}</p>`;

const COLUMNS = [
  { title: 'Time', cell: ({ time }) => html`<time datetime=${time}>${dateTime(time)}</time>` },
  { title: 'User', cell: (it) => html`<strong>${it.principal}</strong>${aside(it.credential)}` },
  {
    title: 'Action',
    cell: (it) => html`<p class="mono">${it.action}</p>${detail(it.result !== it.outcome && it.result)}`,
  },
  { title: 'Result', cell: ({ outcome }) => html`<${Badge} tone=${TONES[outcome]}>${capitalize(outcome)}<//>` },
  { title: 'From', cell: (it) => [it.address, aside(`to ${it.server}`)] },
];

/** Returns the local midnight that is `days` after the start of a date. */
function midnight(date, days) {
  const time = new Date(`${date}T00:00`);
  time.setDate(time.getDate() + days);
  // The server explains what is wrong with an invalid date.
  return date && (time.toJSON() ?? date);
}

function Filters({ params, onSearch }) {
  function submit(event) {
    event.preventDefault();
    const entries = [...new FormData(event.target)].map(([name, value]) => [name, value.trim() || null]);
    navigate('audit', Object.fromEntries(entries));
    onSearch();
  }
  return html`
    <form class="filters" role="search" onSubmit=${submit}>
      <${Field} label="Text" name="text" type="search" initial=${params.text} placeholder="Action, path or ID" />
      <${Field} label="User" name="user" initial=${params.user} />
      <${Field} label="Result" name="result" options=${RESULTS} initial=${params.result} />
      <${Field} label="First day" name="from" type="date" initial=${params.from} />
      <${Field} label="Last day" name="to" type="date" initial=${params.to} />
      <${Button} type="submit" kind="primary">Search<//>
    </form>`;
}

export function AuditPage({ params: { before, ...params } }) {
  const { user, text, result, from, to } = params;
  const period = { since: midnight(from, 0), until: before ?? midnight(to, 1) };
  const query = useQuery('/api/audit', { user, text, result, ...period });
  return html`
    <${PageHeader} title="Audit log" description="Sign-ins, sharing, administration and denied requests." />
    <${Filters} key=${href('audit', params)} params=${params} onSearch=${query.reload} />
    <${Async} query=${query}>${({ records, next, gaps }) => html`
      ${gaps.length > 0 && html`
        <${Notice} tone="warn" title="Records may be missing">
          ${gaps.map((gap) => html`<p>${capitalize(gap.description)}.</p>`)}
        <//>`}
      <${Card} flush>
        <${Table} stacked label="Audit records" columns=${COLUMNS} rows=${records} rowKey=${(it) => it.time + it.server}
          empty=${html`<${Empty} icon="clock" title="No matching records" />`} />
      <//>
      <div class="row" onClick=${() => scrollTo(0, 0)}>
        ${before && html`<a class="button" href=${href('audit', params)}>Newest<//>`}
        ${next && html`<a class="button" href=${href('audit', { ...params, before: next })}>Older<//>`}
      </div>`}
    <//>`;
}
