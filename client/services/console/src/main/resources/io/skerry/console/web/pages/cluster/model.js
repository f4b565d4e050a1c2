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

const sum = (items, field) => items.reduce((total, item) => total + item[field], 0);

/** Returns the space of Skerry's chunks on a disk or node, or undefined if the node has not reported it. */
export const stored = (space) => (space.telemetry ? sum(disksOf(space), 'storedBytes') : space.storedBytes);

/** Returns the space that other files and the reserve take. */
export const usedByOthers = (space) => Math.max(0, used(space) - (stored(space) ?? Infinity));

export function totalSpace(nodes) {
  const up = nodes.filter(isUp);
  const storedBytes = up.every((node) => node.telemetry) ? sum(up.flatMap(disksOf), 'storedBytes') : undefined;
  return { capacityBytes: sum(up, 'capacityBytes'), freeBytes: sum(up, 'freeBytes'), storedBytes };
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
  if (mode !== 'serving') return { tone: ['learner', 'tie-breaker'].includes(mode) ? 'ok' : 'warn', label: capitalize(mode) };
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
