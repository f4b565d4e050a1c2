// Queries and derived values that the Overview and Nodes pages share.
import { bytes, capitalize, count } from '../../lib/format.js';
import { useQuery } from '../../lib/query.js';

const POLL_MILLIS = 2000;

export const ROLES = {
  storage: { title: 'Storage node', icon: 'disk', subjectKind: 'storage-node' },
  metadata: { title: 'Metadata server', icon: 'layers', subjectKind: 'metadata-server' },
  worker: { title: 'Worker', icon: 'sync', subjectKind: 'worker' },
};

export const useCluster = () => useQuery('/api/overview', {}, { every: POLL_MILLIS });

export const useTraffic = () => useQuery('/api/traffic', {}, { every: POLL_MILLIS });

const { compare } = new Intl.Collator('en', { numeric: true });

export const sorted = (nodes) => nodes.toSorted((a, b) => compare(a.role, b.role) || compare(a.name, b.name));

/** Returns `[value, items]` for each value of a field, in natural order. */
export const groupBy = (items, field) =>
  [...Map.groupBy(items, (item) => item[field])].sort(([a], [b]) => compare(a, b));

export const isUp = (node) => node.state === 'up';

export const disksOf = (node) => node.telemetry?.disks ?? [];

export const used = (space) => space.capacityBytes - space.freeBytes;

export function totalSpace(nodes) {
  const sum = (field) => nodes.filter(isUp).reduce((total, node) => total + node[field], 0);
  return { capacityBytes: sum('capacityBytes'), freeBytes: sum('freeBytes') };
}

/** Names the metadata groups that a server leads, so that several leaders do not look like a fault. */
export function leadership(node, cluster) {
  const led = cluster.groups.filter((it) => it.leader === node.name).map((it) => it.group);
  if (led.length === 0) return null;
  if (led.includes(0)) return 'Root leader';
  return led.length === 1 ? `Leads group ${led[0]}` : `Leads ${led.length} groups`;
}

export const isDrained = (node, cluster) => cluster.health.movements.some((it) => it.node === node.name && it.complete);

/** Returns the `{ tone, label }` of a node. */
export function stateOf(node, cluster) {
  const mode = isDrained(node, cluster) ? 'drained' : node.adminState;
  if (!isUp(node)) {
    const expected = mode === 'maintenance' || mode === 'drained';
    return { tone: expected ? 'warn' : 'danger', label: mode === 'serving' ? 'Down' : `Down, ${mode}` };
  }
  if (mode !== 'serving') return { tone: mode === 'learner' ? 'ok' : 'warn', label: capitalize(mode) };
  if (disksOf(node).some((disk) => disk.failure)) return { tone: 'danger', label: 'Disk failed' };
  return { tone: 'ok', label: 'Up' };
}

/** Returns seconds, or null if no call has completed. */
export const meanLatency = (load) => (load?.calls ? load.seconds / load.calls : null);

const orDash = (format) => (value) => (value == null ? '–' : format(value));
const significant = (value) => Number(value.toPrecision(3));

export const byteRate = orDash((value) => `${bytes(value)}/s`);
export const callRate = orDash((value) => `${count(value < 10 ? Number(value.toFixed(1)) : Math.round(value))}/s`);
export const latency = orDash((value) => (value < 1 ? `${significant(value * 1000)} ms` : `${significant(value)} s`));
