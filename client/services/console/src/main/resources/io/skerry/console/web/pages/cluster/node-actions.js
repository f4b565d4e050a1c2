import { useState } from 'preact/hooks';
import { post } from '../../lib/api.js';
import { duration } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { shell } from '../../lib/shell.js';
import { Button, CommandLine, Notice } from '../../ui/components.js';
import { confirm, Dialog, Field, FormDialog, openDialog, toast, toastError } from '../../ui/dialogs.js';
import { groupBy, isDrained, isUp, ROLES, useCluster } from './model.js';

const DURATIONS = [[30, '30 minutes'], [120, '2 hours'], [480, '8 hours'], [1440, '1 day'], [10080, '7 days']];

export const DurationField = () =>
  html`<${Field} label="Duration" name="minutes" options=${DURATIONS} initial="120" />`;

const INSTALLATIONS = [['service', 'System service (systemd)'], ['manual', 'Current directory, started by hand']];

function JoinInstructions({ name, role, token, lifetimeMillis }) {
  const [service, setService] = useState(true);
  const joined = useCluster().data?.nodes.some((node) => node.name === name && isUp(node));
  const parent = service ? '/var/lib/skerry' : '.';
  const dir = `${parent}/${service ? role : name}`;
  // The pipe keeps the token out of the process list.
  const join = service
    ? shell`echo ${token} | sudo -u skerry skerry join - --dir ${dir}`
    : shell`echo ${token} | skerry join - --dir ${dir}`;
  const start = service
    ? shell`sudo systemctl enable --now skerry-${role}`
    : shell`skerry server ${role} --config ${dir}/conf/${role}.yaml`;
  return html`
    <${Dialog} title="Join ${name}">
      <${Field} label="Installation" name="installation" options=${INSTALLATIONS}
        onChange=${(event) => setService(event.target.value === 'service')} />
      ${role === 'metadata' && html`
        <p>First copy the cluster's master key to <code>${parent}/keys/master.key</code>, with mode 0600.</p>`}
      <p>
        Run these commands on the new machine. The token is a secret and works once within ${duration(lifetimeMillis)}.
      </p>
      <${CommandLine} text=${join} />
      <${CommandLine} text=${start} />
      <p class="muted small">To choose the address, add <code>--host</code> or <code>--port</code> to the first one.</p>
      <${Notice} tone=${joined ? 'ok' : 'neutral'}>
        ${joined ? `${name} has joined the cluster.` : `Waiting for ${name} to start…`}
      <//>
    <//>`;
}

export function addNode(nodes) {
  async function create(node) {
    const token = await post('/api/nodes/add', node);
    return { dialog: html`<${JoinInstructions} ...${node} ...${token} />` };
  }
  const location = (field, label) => html`
    <${Field} label=${label} name=${field} initial=${nodes[0][field]} list="${field}-names" required />
    <datalist id="${field}-names">${groupBy(nodes, field).map(([name]) => html`<option value=${name} />`)}</datalist>`;
  openDialog(html`
    <${FormDialog} title="Add a node" action="Create join command" onSubmit=${create}>
      <${Field} label="Name" name="name" hint="The name of a removed node cannot be reused." required />
      <${Field} label="Role" name="role" options=${Object.entries(ROLES).map(([role, { title }]) => [role, title])} />
      <div class="grid">${location('site', 'Site')}${location('rack', 'Rack')}</div>
    <//>`);
}

const drain = ({ name }, submit) => confirm({
  title: `Drain ${name}?`,
  message: `All data on ${name} moves to other storage nodes, which must have space for it and be numerous enough for
    every namespace's policy. Files stay available. Resume cancels the drain, but does not move data back.`,
  action: 'Drain',
  onConfirm: () => submit('drain', {}, `Draining ${name}`),
});

const maintain = ({ name }, submit) => openDialog(html`
  <${FormDialog} title="Put ${name} into maintenance" action="Start maintenance"
    onSubmit=${({ minutes }) => submit('maintenance', { minutes: Number(minutes) }, `${name} is in maintenance`)}>
    <p>
      The node can then be stopped without its data being copied elsewhere. That data has one replica fewer until the
      node returns and catches up.
    </p>
    <${DurationField} />
  <//>`);

function removalEffect(node, drained) {
  if (node.role === 'worker') return 'Other workers take over its tasks. Compaction and erasure coding need a worker.';
  if (node.role === 'metadata') {
    return 'It leaves all metadata groups and stops. Removal is refused unless the other servers keep a quorum.';
  }
  if (drained) return 'Its data has moved to other nodes. Stop its service afterwards.';
  return `Removal is refused while its data is needed: ${isUp(node) ? 'drain it' : 'let repair finish'} first.`;
}

const LOST_HINTS = {
  storage: 'Gives up its replicas and rebuilds them elsewhere. Refused if it has the last replica of any data.',
  metadata: 'The server must never be started again.',
};

const remove = (node, drained, submit) => confirm({
  title: `Remove ${node.name}?`,
  message: html`
    <p>${node.name} leaves the cluster permanently, and its name cannot be reused. ${removalEffect(node, drained)}</p>
    ${!isUp(node) && !drained && LOST_HINTS[node.role] && html`
      <${Field} type="checkbox" name="lost" label="The node is permanently lost" hint=${LOST_HINTS[node.role]} />`}`,
  action: 'Remove',
  typeName: node.name,
  onConfirm: ({ lost }) => submit('remove', { lost: Boolean(lost) }, `Removed ${node.name}`),
});

/** The buttons that apply to a node in its current state. `onChange` receives the name of each successful action. */
export function NodeActions({ node, cluster, small, onChange }) {
  async function submit(action, fields, message) {
    await post(`/api/nodes/${action}`, { name: node.name, ...fields });
    toast(message);
    onChange(action);
  }
  const button = (title, onClick) => html`
    <${Button} small=${small} kind=${small ? 'ghost' : ''} label="${title} ${node.name}" onClick=${onClick}>
      ${title}
    <//>`;
  const resume = () => submit('resume', {}, `${node.name} is back in service`).catch(toastError);
  const serving = node.adminState === 'serving';
  return html`
    ${node.role === 'storage' && html`
      ${serving ? button('Maintenance', () => maintain(node, submit)) : button('Resume', resume)}
      ${node.adminState !== 'draining' && button('Drain', () => drain(node, submit))}`}
    ${button('Remove', () => remove(node, isDrained(node, cluster), submit))}`;
}
