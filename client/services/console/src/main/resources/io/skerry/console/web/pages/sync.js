import { bytes, capitalize, count, duration, plural } from '../lib/format.js';
import { html } from '../lib/html.js';
import { useQuery } from '../lib/query.js';
import { isAdmin, isOperator, seesCluster } from '../lib/roles.js';
import { href } from '../lib/router.js';
import { changeAndReload } from '../ui/change.js';
import { Async, Badge, Button, Card, Empty, PageHeader, Table, Time } from '../ui/components.js';
import { confirm, toastError } from '../ui/dialogs.js';

const POLLING = { every: 5000 };
const ARROWS = { primary: '→', replica: '←', peer: '↔' };
const TONES = {
  'in-sync': 'ok',
  idle: 'ok',
  behind: 'info',
  syncing: 'info',
  attention: 'warn',
  offline: 'warn',
  divergent: 'danger',
  failed: 'danger',
  failing: 'danger',
  overdue: 'danger',
  silent: 'danger',
};

const label = (name) => capitalize(name.replaceAll('-', ' '));
const note = (text) => text && html`<p class="muted small note">${text}</p>`;
const stateBadge = (state) => html`<${Badge} tone=${TONES[state]}>${label(state)}<//>`;
const none = () => html`<span class="muted">None</span>`;
const problems = (value, tone) => (value ? html`<${Badge} tone=${tone}>${count(value)}<//>` : none());
const backlog = (files, size) =>
  files ? html`${bytes(size)}<div class="muted small">${plural(files, 'file')}</div>` : none();

function describeLink({ namespace, role, peer }) {
  const other = `/${peer.namespace} at ${peer.site || peer.clusterId}`;
  return `/${namespace} (${role}) ${ARROWS[role] ?? '–'} ${other}`;
}

function linkProblems({ freezeReason, status: { report, silent } }) {
  return [
    report.error,
    silent && 'The mirror service is not reporting.',
    freezeReason && `Read-only: ${label(freezeReason).toLowerCase()}.`,
    report.divergent > 0 && `${plural(report.divergent, 'path differs', 'paths differ')}.`,
  ];
}

function PauseButton({ link: { name, namespace, id, settings }, change }) {
  const resume = () => change('/api/mirrors/resume', { namespace, id }, `Resumed ${name}`).catch(toastError);
  const pause = () => confirm({
    title: `Pause ${name}?`,
    message: 'Changes are not copied until the link is resumed, so a failover would lose them.',
    action: 'Pause',
    onConfirm: () => change('/api/mirrors/pause', { namespace, id }, `Paused ${name}`),
  });
  return settings.paused
    ? html`<${Button} small icon="play" label="Resume ${name}" onClick=${resume}>Resume<//>`
    : html`<${Button} small icon="pause" label="Pause ${name}" onClick=${pause}>Pause<//>`;
}

const mirrorColumns = (change) => [
  { title: 'Link', cell: ({ link }) => html`<strong>${link.name}</strong>${note(describeLink(link))}` },
  { title: 'State', cell: ({ link, state }) => [stateBadge(state), linkProblems(link).map(note)] },
  {
    title: 'Last success',
    // A report's lag is the time since both sides were known to agree.
    cell: ({ link: { role, recoveryPoint, status } }) => {
      const known = role === 'peer' && status.sinceReportMillis !== null;
      const reported = known ? Date.now() - status.report.lagMillis : null;
      return html`<${Time} value=${recoveryPoint?.sourceTime ?? reported} />`;
    },
  },
  { title: 'Lag', kind: 'number', cell: ({ report }) => (report.lagMillis ? duration(report.lagMillis) : none()) },
  { title: 'Backlog', kind: 'number', cell: ({ report }) => backlog(report.backlogFiles, report.backlogBytes) },
  { title: 'Conflicts', kind: 'number', cell: ({ report }) => problems(report.conflicts, 'warn') },
  isAdmin() && {
    title: 'Actions',
    kind: 'actions',
    cell: ({ link }) => html`<${PauseButton} link=${link} change=${change} />`,
  },
];

function Mirrors() {
  const query = useQuery('/api/mirrors', {}, POLLING);
  const empty = html`
    <${Empty} icon="sync" title="No mirror links">
      <p>Copy a namespace to another cluster with <code>skerry mirror create</code>.</p>
    <//>`;
  return html`
    <${Card} flush title="Mirrors" description="Namespaces that are replicated between clusters.">
      <${Async} query=${query}>${(mirrors) => html`
        <${Table} stacked label="Mirrors" columns=${mirrorColumns(changeAndReload(query))} empty=${empty}
          rows=${mirrors.map((it) => ({ link: { ...it, ...it.config }, state: it.state, report: it.status.report }))}
          rowKey=${({ link }) => `${link.namespace}/${link.id}`} />`}
      <//>
    <//>`;
}

const forget = ({ user, id, name }, change) => confirm({
  title: `Forget ${name}?`,
  message: 'This removes only the status report, for example of a retired device. A running job reappears.',
  action: 'Forget',
  onConfirm: () => change('/api/sync-jobs/forget', { user, id }, `Removed the report of ${name}`),
});

const jobColumns = (change) => [
  { title: 'Job', cell: (job) => html`<strong>${job.name}</strong>${note(`${job.user} on ${job.device}`)}` },
  { title: 'Path', cell: ({ path }) => (isOperator() ? path : html`<a href=${href('files', { path })}>${path}</a>`) },
  { title: 'State', cell: (job) => [stateBadge(job.overdue ? 'overdue' : job.state), note(job.message)] },
  {
    title: 'Last success',
    cell: ({ sinceLastSuccessMillis: age }) => html`<${Time} value=${age === null ? null : Date.now() - age} />`,
  },
  { title: 'Pending', kind: 'number', cell: (job) => backlog(job.pendingFiles, job.pendingBytes) },
  { title: 'Errors', kind: 'number', cell: (job) => problems(job.errors, 'danger') },
  { title: 'Conflicts', kind: 'number', cell: (job) => problems(job.conflicts, 'warn') },
  !isOperator() && {
    title: 'Actions',
    kind: 'actions',
    cell: (job) => html`
      <${Button} small kind="ghost" icon="trash" label="Forget ${job.name}" onClick=${() => forget(job, change)} />`,
  },
];

function Jobs() {
  const query = useQuery('/api/sync-jobs', {}, POLLING);
  const empty = html`
    <${Empty} icon="folder" title="No sync jobs">
      <p>Jobs created with <code>skerry sync add</code> report their status here.</p>
    <//>`;
  return html`
    <${Card} flush title="Sync jobs" description="Synchronized folders, as of their last report.">
      <${Async} query=${query}>${(jobs) => html`
        <${Table} stacked label="Sync jobs" columns=${jobColumns(changeAndReload(query))} empty=${empty}
          rows=${jobs.map((job) => ({ ...job, ...job.status }))} rowKey=${(job) => `${job.user}/${job.id}`} />`}
      <//>
    <//>`;
}

export const SyncPage = () => html`
  ${seesCluster() ? html`
    <${PageHeader} title="Sync and mirrors" description="Replication to other clusters and local folders." />
    <${Mirrors} />` : html`<${PageHeader} title="Sync jobs" description="Folders on your devices." />`}
  <${Jobs} />`;
