import { bytes } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { seesCluster } from '../../lib/roles.js';
import { Async, Card, Notice, Properties } from '../../ui/components.js';
import { Activities, Problems } from '../cluster/health.js';

const POLL_MILLIS = 10_000;

function Verdict({ diagnosis: { healthy, problems, details: { replicas: { down, unavailableBytes } } } }) {
  if (healthy) return html`<${Notice} tone="ok" title="No action needed">No known problem affects this path.<//>`;
  const check = html`To check whether the file is readable, run <code>skerry fsck --data</code>.`;
  if (unavailableBytes > 0) {
    return html`
      <${Notice} tone="danger" title="${bytes(unavailableBytes)} stored only on nodes that are down">
        Down: ${down.join(', ')}. ${check}
      <//>`;
  }
  if (down.length > 0) {
    return html`
      <${Notice} tone="warn" title="Some replicas are on nodes that are down">Down: ${down.join(', ')}. ${check}<//>`;
  }
  return problems.length === 0 && html`
    <${Notice} tone="warn" title="The cluster is unhealthy">
      ${seesCluster() ? html`See the <a href="#/overview">overview</a>.` : 'Ask an administrator.'}
    <//>`;
}

function Findings({ diagnosis, diagnosis: { details: { namespace, inline, replicas } } }) {
  const storage = [
    ['Namespace', namespace.name],
    ['Metadata group', String(namespace.metadataGroup)],
    ['Layout', inline ? 'Small enough to be stored inline' : `Chunks of up to ${bytes(namespace.chunkBytes)}`],
  ];
  return html`
    <${Verdict} diagnosis=${diagnosis} />
    ${replicas.failure && html`<${Notice} tone="warn" title="Cannot locate the replicas">${replicas.failure}<//>`}
    <${Problems} status=${replicas.unavailableBytes > 0 ? 'failed' : 'degraded'} problems=${diagnosis.problems} />
    <${Activities} health=${diagnosis} />
    <${Card} title="Storage"><${Properties} items=${storage} /><//>`;
}

/** Shows what `skerry explain PATH` prints. */
export function Diagnosis({ place: { path } }) {
  const query = useQuery('/api/files/diagnosis', { path }, { every: POLL_MILLIS });
  return html`<${Async} query=${query}>${(diagnosis) => html`<${Findings} diagnosis=${diagnosis} />`}<//>`;
}
