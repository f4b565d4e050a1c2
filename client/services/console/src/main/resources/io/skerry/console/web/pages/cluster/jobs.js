import { post } from '../../lib/api.js';
import { capitalize, duration } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { isAdmin } from '../../lib/roles.js';
import { Async, Badge, Button, Card, Table } from '../../ui/components.js';
import { FormDialog, openDialog, toastError } from '../../ui/dialogs.js';
import { DurationField } from './node-actions.js';

const PAUSE_EFFECTS = {
  repair: 'Until then, missing replicas are not restored.',
  gc: 'Until then, the space of deleted files is not freed.',
};

function JobAction({ job: { name, pausedForMillis }, onChange }) {
  const pause = ({ minutes }) => post('/api/jobs/pause', { name, minutes: Number(minutes) }).then(onChange);
  const resume = () => pause({ minutes: 0 }).catch(toastError);
  const ask = () => openDialog(html`
    <${FormDialog} title="Pause ${name}" action="Pause" onSubmit=${pause}>
      <p>The job resumes automatically after this time. ${PAUSE_EFFECTS[name]}</p>
      <${DurationField} />
    <//>`);
  const [title, icon, onClick] = pausedForMillis ? ['Resume', 'play', resume] : ['Pause', 'pause', ask];
  return html`<${Button} small kind="ghost" icon=${icon} label="${title} ${name}" onClick=${onClick}>${title}<//>`;
}

function state({ pausedForMillis, pausedByRollback }) {
  if (pausedByRollback) return html`<${Badge} tone="warn">Paused by a rollback<//>`;
  return pausedForMillis
    ? html`<${Badge} tone="warn">Paused for ${duration(pausedForMillis)}<//>`
    : html`<${Badge} tone="ok">Enabled<//>`;
}

export function Jobs() {
  const query = useQuery('/api/jobs', {}, { every: 10_000 });
  const columns = [
    { title: 'Job', cell: (job) => html`<strong>${job.name}</strong>` },
    { title: 'Purpose', cell: (job) => capitalize(job.description) },
    { title: 'State', cell: state },
    isAdmin() && {
      title: 'Actions',
      kind: 'actions',
      cell: (job) => html`<${JobAction} job=${job} onChange=${query.reload} />`,
    },
  ];
  return html`
    <${Card} flush title="Background jobs">
      <${Async} query=${query}>
        ${(jobs) => html`<${Table} stacked label="Background jobs" columns=${columns} rows=${jobs} />`}
      <//>
    <//>`;
}
