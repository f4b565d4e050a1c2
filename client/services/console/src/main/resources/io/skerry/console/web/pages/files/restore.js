import { useLayoutEffect, useState } from 'preact/hooks';
import { post } from '../../lib/api.js';
import { count, plural } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { Async, Badge, Button, Notice, Time } from '../../ui/components.js';
import { Dialog, FormDialog, openDialog, toastError } from '../../ui/dialogs.js';
import { Name, printable } from './names.js';

const POLL_MILLIS = 400;
const ACTIONS = {
  create: { title: 'Create', past: 'created', tone: 'ok' },
  replace: { title: 'Replace', past: 'replaced', tone: 'warn' },
  update: { title: 'Attributes', past: 'updated', tone: 'neutral' },
  delete: { title: 'Delete', past: 'deleted', tone: 'danger' },
  unchanged: { past: 'unchanged' },
};
const STATES = {
  running: ['Restoring', 'info'],
  finished: ['Restore complete', 'ok'],
  incomplete: ['Restore incomplete', 'warn'],
  stopped: ['Restore stopped; repeat it to continue', 'warn'],
  failed: ['Restore failed', 'danger'],
};

const stop = (id) => post('/api/restores/stop', { id }).catch(toastError);

const totals = (counts) =>
  Object.keys(ACTIONS).filter((it) => counts[it]).map((it) => `${count(counts[it])} ${ACTIONS[it].past}`).join(', ');

const changeCount = ({ unchanged, ...changed }) => Object.values(changed).reduce((sum, value) => sum + value, 0);

/** Polls a job until it ends. */
function useJob(id) {
  const [ended, setEnded] = useState();
  const query = useQuery(ended ? null : '/api/restores/status', { id }, { every: POLL_MILLIS });
  if (query.data && query.data.state !== 'running') setEnded(query);
  return ended ?? query;
}

const Excerpt = ({ label, items, total }) => total > 0 && html`
  <ul class="change-list" aria-label=${label} tabindex="0">
    ${items.map((item) => html`<li>${item}</li>`)}
    ${total > items.length && html`<li class="muted">and ${count(total - items.length)} more</li>`}
  </ul>`;

export const Problems = ({ job }) =>
  html`<${Excerpt} label="Problems" items=${job.problems.map(printable)} total=${job.problemCount} />`;

export function RestoreStatus({ job }) {
  const { id, request, started, state, counts, problemCount, safetySnapshot } = job;
  const [title, tone] = STATES[state === 'finished' && problemCount ? 'incomplete' : state];
  return html`
    <${Notice} tone=${tone} title=${title}>
      <p><${Name} text=${request.path} /> from <${Name} text=${request.snapshot} />, <${Time} value=${started} /></p>
      <p>${totals(counts)}</p>
      ${safetySnapshot && html`<p>The previous state is in the snapshot ${safetySnapshot}.</p>`}
      <${Problems} job=${job} />
      ${state === 'running' && html`<${Button} small onClick=${() => stop(id)}>Stop<//>`}
    <//>`;
}

function ProgressDialog({ id }) {
  const show = (job) => html`
    <${RestoreStatus} job=${job} />
    ${job.state === 'running' && html`<p class="muted">You can close this and follow it on the Snapshots tab.</p>`}`;
  return html`<${Dialog} title="Restore from snapshot"><${Async} query=${useJob(id)}>${show}<//><//>`;
}

function Plan({ job }) {
  const { state, counts, changes, problemCount } = job;
  const total = changeCount(counts);
  if (state === 'finished' && !total && !problemCount) {
    return html`<${Notice} tone="ok">There is nothing to restore: this path already matches the snapshot.<//>`;
  }
  const items = changes.toSorted((a, b) => a.path.localeCompare(b.path)).map(({ action, path }) =>
    html`<${Badge} tone=${ACTIONS[action].tone}>${ACTIONS[action].title}<//><${Name} text=${path} />`);
  return html`
    <p role="status"><strong>${state === 'running' ? 'Comparing…' : 'Preview:'}</strong> ${totals(counts)}</p>
    <${Excerpt} label="Changes" items=${items} total=${total} />
    ${problemCount > 0 && html`
      <${Notice} tone="warn" title=${plural(problemCount, 'problem')}><${Problems} job=${job} /><//>`}`;
}

function PreviewDialog({ id, snapshot, path }) {
  const query = useJob(id);
  useLayoutEffect(() => () => stop(id), []);
  const ready = query.data?.state === 'finished' && changeCount(query.data.counts) > 0;
  async function start() {
    const job = await post('/api/restores/start', { snapshot, path, dryRun: false });
    return { dialog: html`<${ProgressDialog} id=${job.id} />` };
  }
  return html`
    <${FormDialog} title=${html`Restore <${Name} text=${path} />?`} action="Restore" danger disabled=${!ready}
      onSubmit=${start}>
      <p>
        Changes since <strong><${Name} text=${snapshot} /></strong> will be undone, and newer files will be deleted.
        A safety snapshot keeps the present state.
      </p>
      <${Async} query=${query}>${(job) => html`<${Plan} job=${job} />`}<//>
    <//>`;
}

/** Shows what restoring a live path from a snapshot would change, and offers to do it. */
export const previewRestore = (snapshot, path) =>
  post('/api/restores/start', { snapshot, path, dryRun: true })
    .then(({ id }) => openDialog(html`<${PreviewDialog} id=${id} snapshot=${snapshot} path=${path} />`), toastError);
