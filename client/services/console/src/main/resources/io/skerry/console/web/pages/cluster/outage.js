import { capitalize, count, duration } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { Badge, Card, CommandLine, Notice, Table, Time } from '../../ui/components.js';
import { groupBy, ROLES, sorted } from './model.js';

export const OutageNotice = ({ outage, children }) => html`
  <${Notice} tone="danger" title=${outage.report.groups.length ? 'Quorum lost' : 'No metadata server is responding'}>
    ${children}
  <//>`;

const Server = ({ server: { name, role, address, failure } }) => html`
  <div class="tile tone-${failure ? 'danger' : 'ok'}" data-server=${name}>
    <div class="tile-name">
      <strong>${name}</strong><span class="dot small">${failure ? 'Unreachable' : 'Reachable'}</span>
    </div>
    <p class="muted small">${ROLES[role].title}${name !== address && ` at ${address}`}${failure && `: ${failure}`}</p>
  </div>`;

function Site({ name, servers }) {
  const reachable = servers.filter((server) => !server.failure).length;
  return html`
    <div class="site">
      <div class="spread">
        <h3>Site ${name || 'unknown'}</h3>
        <${Badge} tone=${reachable === servers.length ? 'ok' : 'danger'}>${reachable} of ${servers.length} reachable<//>
      </div>
      ${sorted(servers).map((server) => html`<${Server} server=${server} />`)}
    </div>`;
}

const RecoveryOption = ({ option, number }) => html`
  <li>
    <span><${Badge} tone="info">${number}<//></span>
    <div>
      <p>${option.action}.</p>
      <p class="muted"><strong>Data loss:</strong> ${capitalize(option.dataLoss)}</p>
      <details open=${number === 1}>
        <summary>Commands</summary>
        ${option.commands.map((line) => html`<${CommandLine} text=${line} />`)}
      </details>
    </div>
  </li>`;

const REPLICA_COLUMNS = [
  { title: 'Metadata group', cell: (it) => it.group },
  { title: 'Server', cell: (it) => it.server },
  { title: 'Role', cell: (it) => (it.voters.includes(it.server) ? 'Voter' : 'Learner') },
  { title: 'Log index', cell: (it) => count(it.lastLogIndex) },
  { title: 'Log written', cell: (it) => html`<${Time} value=${it.logModifiedAt} />` },
  {
    title: 'Last had a leader',
    cell: ({ leaderContactAgoMillis: age }) => (age == null ? 'Not since it started' : `${duration(age)} ago`),
  },
];

export function OutageDetails({ outage: { report, recovery } }) {
  const replicas = report.groups
    .filter((group) => group.state === 'no-quorum')
    .flatMap((group) => group.replicas.map((replica) => ({ ...group, ...replica })));
  return html`
    <${Card} flush title="Ways to recover" description="In order of preference. See docs/operations/backup.md.">
      <ol class="findings">${recovery.map((it, i) => html`<${RecoveryOption} option=${it} number=${i + 1} />`)}</ol>
    <//>
    <${Card} title="Servers" description="As seen from the host that runs the console.">
      <div class="grid sites">
        ${groupBy(report.servers, 'site').map(([name, servers]) => html`<${Site} name=${name} servers=${servers} />`)}
      </div>
    <//>
    ${replicas.length > 0 && html`
      <${Card} flush title="Surviving metadata replicas">
        <${Table} label="Surviving metadata replicas" columns=${REPLICA_COLUMNS} rows=${replicas}
          rowKey=${(it) => `${it.group}/${it.server}`} />
      <//>`}`;
}
