import { session } from '../lib/api.js';
import { bytes, count, plural } from '../lib/format.js';
import { html } from '../lib/html.js';
import { Async, PageHeader, Stat } from '../ui/components.js';
import { Icon } from '../ui/icons.js';
import { TrafficCharts } from './cluster/charts.js';
import { Activities, Backups, Movements, Problems, Warnings } from './cluster/health.js';
import { disksOf, groupBy, isUp, totalSpace, useCluster, usedByOthers } from './cluster/model.js';
import { OutageDetails, OutageNotice } from './cluster/outage.js';
import { describeSpace, SpaceMeter } from './cluster/space.js';
import { Topology } from './cluster/topology.js';

const STATUSES = {
  ok: { title: 'Healthy', tone: 'ok', icon: 'ok', meaning: 'All storage policies are met' },
  degraded: { title: 'Degraded', tone: 'warn', icon: 'alert', meaning: 'Files can be read and written' },
  failed: { title: 'Failed', tone: 'danger', icon: 'alert', meaning: 'Some reads or writes fail' },
};

const qualified = (value, qualifier) => html`${value} <span class="qualifier muted">${qualifier}</span>`;
const upCount = (nodes) => qualified(nodes.filter(isUp).length, `of ${nodes.length} up`);

function Summary({ cluster: { status, problems, health, nodes, groups } }) {
  const { title, tone, icon, meaning } = STATUSES[status];
  const storage = nodes.filter((node) => node.role === 'storage');
  const space = totalSpace(storage);
  const disks = storage.flatMap(disksOf);
  const verdict = html`<span class="verdict tone-${tone}" role="status"><${Icon} name=${icon} />${title}</span>`;
  return html`
    <div class="grid summary">
      <${Stat} label="Health" value=${verdict}>
        <p>${meaning}</p>
        <p>${plural(problems.length, 'problem')} · ${plural(health.warnings.length, 'warning')}</p>
      <//>
      <${Stat} label="Raw capacity" value=${qualified(bytes(space.freeBytes), 'free')}>
        <${SpaceMeter} label="Capacity used" space=${space} />
        <p>${describeSpace(space)}</p>
        ${usedByOthers(space) > 0 && html`<p>Other files and reserve: ${bytes(usedByOthers(space))}</p>`}
      <//>
      <${Stat} label="Storage nodes" value=${upCount(storage)}>
        ${disks.length > 0 && html`<p>${plural(disks.filter((disk) => !disk.failure).length, 'disk')} online</p>`}
        <p>
          ${plural(health.missingReplicas, 'replica')} missing
          ${health.inconsistent > 0 && `, ${count(health.inconsistent)} inconsistent`}
        </p>
      <//>
      <${Stat} label="Metadata servers" value=${upCount(nodes.filter((node) => node.role === 'metadata'))}>
        <p>${plural(groups.length, 'metadata group')}</p>
        <p>Root group leader: ${groups[0].leader ?? 'unknown'}</p>
      <//>
    </div>`;
}

const Dashboard = ({ cluster, cluster: { status, problems, outage, health } }) => html`
  ${outage && html`<${OutageNotice} outage=${outage}>This page updates as soon as the servers return.<//>`}
  ${health && html`<${Summary} cluster=${cluster} />`}
  <${Problems} status=${status} problems=${problems} />
  ${outage && html`<${OutageDetails} outage=${outage} />`}
  ${health && html`<${Movements} movements=${health.movements} />`}
  ${health && html`<${Backups} protection=${health.protection} />`}
  <${TrafficCharts} />
  ${health && html`
    <${Warnings} health=${health} />
    <${Topology} cluster=${cluster} />
    <${Activities} health=${health} />`}`;

export function OverviewPage() {
  const query = useCluster();
  const nodes = query.data?.nodes ?? [];
  const size = ` · ${plural(nodes.length, 'node')} at ${plural(groupBy(nodes, 'site').length, 'site')}`;
  return html`
    <${PageHeader} title="Overview" description="Cluster ${session.get().cluster}${nodes.length ? size : ''}">
      ${query.data?.health && !query.error && html`<span class="dot tone-ok muted small">Live</span>`}
    <//>
    <${Async} query=${query}>${(cluster) => html`<${Dashboard} cluster=${cluster} />`}<//>`;
}
