import { bytes, plural } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { href } from '../../lib/router.js';
import { Badge, Card } from '../../ui/components.js';
import { Icon } from '../../ui/icons.js';
import { disksOf, groupBy, isUp, leadership, ROLES, sorted, stateOf, totalSpace } from './model.js';
import { describeSpace, SpaceMeter } from './space.js';

/** Larger clusters get smaller tiles. */
const MAX_DETAILED_NODES = 30;

function Disk({ disk }) {
  const label = `${disk.path}: ${disk.failure ? 'failed' : describeSpace(disk)}`;
  return disk.failure
    ? html`<div class="failed-disk" role="img" title=${label} aria-label=${label} />`
    : html`<div title=${label}><${SpaceMeter} space=${disk} label=${label} /></div>`;
}

function Tile({ node, cluster }) {
  const { tone, label } = stateOf(node, cluster);
  const { title, icon } = ROLES[node.role];
  const leader = leadership(node, cluster);
  const storage = node.role === 'storage';
  const disks = disksOf(node).length ? disksOf(node) : [{ ...node, path: 'All disks' }];
  return html`
    <a class="tile tone-${tone}" href=${href('nodes', { node: node.name })} data-node=${node.name}
      title="${title} ${node.name}: ${label}">
      <div class="tile-name">
        <${Icon} name=${icon} /><strong>${node.name}</strong>
        <span class="dot small"><span class=${label === 'Up' ? 'sr-only' : ''}>${label}</span></span>
      </div>
      <div class="tile-detail muted small">
        ${storage ? `${bytes(node.freeBytes)} free` : title}
      </div>
      ${storage && html`<div class="tile-disks">${disks.map((disk) => html`<${Disk} disk=${disk} />`)}</div>`}
      ${leader && html`<div class="tile-leader">${leader}</div>`}
    </a>`;
}

function Site({ name, nodes, cluster }) {
  const space = totalSpace(nodes);
  const down = nodes.filter((node) => !isUp(node)).length;
  return html`
    <div class="site">
      <div class="spread">
        <h3>Site ${name || 'unknown'} ${down > 0 && html`<${Badge} tone="danger">${down} down<//>`}</h3>
        <span class="muted small">
          ${plural(nodes.length, 'node')}${space.capacityBytes > 0 && ` · ${bytes(space.freeBytes)} free`}
        </span>
      </div>
      ${groupBy(nodes, 'rack').map(([rack, members]) => html`
        <div class="rack" key=${rack}>
          <h4 class="muted">${rack ? `Rack ${rack}` : 'No rack'}</h4>
          ${sorted(members).map((node) => html`<${Tile} key=${node.name} node=${node} cluster=${cluster} />`)}
        </div>`)}
    </div>`;
}

export const Topology = ({ cluster }) => html`
  <${Card} title="Topology" actions=${html`<span class="muted small">Bars show disk usage; gray is other files</span>`}>
    <div class="grid sites ${cluster.nodes.length > MAX_DETAILED_NODES ? 'dense' : ''}">
      ${groupBy(cluster.nodes, 'site').map(([name, nodes]) => html`
        <${Site} key=${name} name=${name} nodes=${nodes} cluster=${cluster} />`)}
    </div>
  <//>`;
