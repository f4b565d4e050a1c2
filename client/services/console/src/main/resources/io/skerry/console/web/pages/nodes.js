import { useState } from 'preact/hooks';
import { capitalize, plural } from '../lib/format.js';
import { html } from '../lib/html.js';
import { isAdmin } from '../lib/roles.js';
import { href, navigate } from '../lib/router.js';
import { Async, Button, Card, Empty, PageHeader, Table, Tabs } from '../ui/components.js';
import { Activities, Movements, NoMovement } from './cluster/health.js';
import { Jobs } from './cluster/jobs.js';
import { sorted, stateOf, useCluster } from './cluster/model.js';
import { addNode, NodeActions } from './cluster/node-actions.js';
import { NodeDetails, NodeState, Usage } from './cluster/node-details.js';
import { OutageNotice } from './cluster/outage.js';

const TABS = [
  { id: 'nodes', title: 'All nodes', href: href('nodes') },
  { id: 'work', title: 'Background work', href: href('nodes', { tab: 'work' }) },
];

/** Like `Async`, but calls its child only while the root group is available. */
const WithCluster = ({ query, children }) => html`
  <${Async} query=${query}>
    ${(cluster) => html`
      ${cluster.outage && html`
        <${OutageNotice} outage=${cluster.outage}>
          <p>See <a href=${href('overview')}>Overview</a> for the reachable servers and the ways to recover.</p>
        <//>`}
      ${cluster.health && children(cluster)}`}
  <//>`;

function NodeList({ cluster, onChange }) {
  const [filter, setFilter] = useState('');
  const location = (node) => [node.site, node.rack].filter(Boolean).join(' / ');
  const matches = (node) =>
    [node.name, node.role, location(node), node.address, stateOf(node, cluster).label]
      .some((text) => text.toLowerCase().includes(filter.trim().toLowerCase()));
  const rows = sorted(cluster.nodes).filter(matches);
  const columns = [
    { title: 'Name', cell: ({ name }) => html`<a href=${href('nodes', { node: name })}><strong>${name}</strong></a>` },
    { title: 'State', cell: (node) => html`<${NodeState} node=${node} cluster=${cluster} />` },
    { title: 'Role', cell: (node) => capitalize(node.role) },
    { title: 'Site / rack', cell: location },
    { title: 'Address', cell: (node) => html`<code>${node.address}</code>` },
    { title: 'Used', cell: (node) => html`<${Usage} space=${node} name=${node.name} />` },
    isAdmin() && {
      title: 'Actions',
      kind: 'actions',
      cell: (node) => html`<${NodeActions} small node=${node} cluster=${cluster} onChange=${onChange} />`,
    },
  ];
  const search = html`
    <input type="search" aria-label="Filter nodes" placeholder="Filter nodes"
      onInput=${(event) => setFilter(event.target.value)} />`;
  return html`
    <${Card} flush title=${plural(rows.length, 'node')} actions=${search}>
      <${Table} stacked label="Nodes" columns=${columns} rows=${rows}
        empty=${html`<${Empty} icon="server" title="No node matches the filter" />`} />
    <//>`;
}

function OneNode({ name, query }) {
  const node = query.data?.nodes.find((it) => it.name === name);
  function onChange(action) {
    query.reload();
    if (action === 'remove') navigate('nodes');
  }
  return html`
    <${PageHeader} title=${html`<a href=${href('nodes')}>Nodes</a> / ${name}`}>
      ${node && isAdmin() && html`<${NodeActions} node=${node} cluster=${query.data} onChange=${onChange} />`}
    <//>
    <${WithCluster} query=${query}>
      ${(cluster) => node
        ? html`<${NodeDetails} node=${node} cluster=${cluster} />`
        : html`<${Empty} icon="server" title="No such node">It was removed or has not joined yet.<//>`}
    <//>`;
}

export function NodesPage({ params }) {
  const query = useCluster();
  if (params.node) return html`<${OneNode} name=${params.node} query=${query} />`;
  const work = params.tab === 'work';
  return html`
    <${PageHeader} title="Nodes" description="Storage nodes, metadata servers and workers.">
      ${isAdmin() && html`
        <${Button} kind="primary" icon="plus" disabled=${!query.data?.health}
          onClick=${() => addNode(query.data.nodes)}>Add node<//>`}
    <//>
    <${Tabs} label="Sections" tabs=${TABS} current=${work ? 'work' : 'nodes'} />
    <${WithCluster} query=${query}>
      ${(cluster) => html`
        <${Movements} movements=${cluster.health.movements} />
        ${work
          ? html`<${NoMovement} health=${cluster.health} /><${Activities} health=${cluster.health} /><${Jobs} />`
          : html`<${NodeList} cluster=${cluster} onChange=${query.reload} />`}`}
    <//>`;
}
