// The dialogs that create, rename and delete entries. Each calls `done` after an attempt, successful or not.
import { get, post } from '../../lib/api.js';
import { duration, plural } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { confirm, Field, FormDialog, openDialog, toast, toastError } from '../../ui/dialogs.js';
import { Name, printable } from './names.js';
import { isWithin } from './paths.js';

export function createFolder(parent, done) {
  openDialog(html`
    <${FormDialog} title="New folder" action="Create"
      onSubmit=${({ name }) => post('/api/files/mkdir', { parent, name }).finally(done)}>
      <${Field} label="Name" name="name" required />
    <//>`);
}

export function rename({ path, inode, name: oldName }, done) {
  async function submit({ name }) {
    if (name !== oldName) await post('/api/files/rename', { path, inode, name }).finally(done);
  }
  openDialog(html`
    <${FormDialog} title=${html`Rename <${Name} text=${oldName} />`} action="Rename" onSubmit=${submit}>
      <${Field} label="New name" name="name" initial=${oldName} required onFocus=${(event) => event.target.select()} />
    <//>`);
}

const hasOtherLinks = ({ type, links }) => type !== 'directory' && links > 1;

function describeDeletion(entries, { retentionMillis: retention, versioned }) {
  const linked = entries.filter(hasOtherLinks).length;
  const unlinking = 'A file with other hard links remains under those names, and does not go to the trash.';
  if (linked === entries.length) return unlinking;
  const subjects = { directory: 'The folder and everything in it', 'symbolic-link': 'Only the link' };
  const subject = entries.length > 1 ? 'The items and everything in them' : subjects[entries[0].type] ?? 'The file';
  const recovery = versioned && entries.some(({ type }) => type !== 'symbolic-link')
    ? 'Content that has a file version can be recovered under “Trash” until that version expires.'
    : 'Only an existing snapshot can bring it back.';
  const fate = retention
    ? `will move to the trash and stay there for up to ${duration(retention)}.`
    : `will be deleted immediately, because this namespace does not use the trash. ${recovery}`;
  return `${subject} ${fate} ${linked ? unlinking : ''}`;
}

/** Says who else is affected. Deleting must stay possible if that cannot be found out. */
async function describeAudience(entries) {
  const parent = entries[0].path.replace(/\/[^/]*$/, '');
  const shared = entries.some(({ hasShares }) => hasShares);
  const linked = await get('/api/links', { path: parent })
    .then((all) => all.some((it) => entries.some(({ path }) => isWithin(it.path, path))), () => false);
  return (shared ? ' The people with whom it is shared lose it too.' : '') +
    (linked ? ' Its public links end permanently, even if you restore it.' : '');
}

async function confirmDeletion(entries, done) {
  const plan = await get('/api/files/deletion-plan', { path: entries[0].path });
  const usual = plan.retentionMillis ? 'trash' : 'delete';
  const effect = (entry) => (hasOtherLinks(entry) ? 'unlink' : usual);
  const trashed = entries.some((entry) => effect(entry) === 'trash');
  const subject = entries.length > 1 ? plural(entries.length, 'item') : printable(entries[0].name);
  let remaining = entries;
  confirm({
    title: html`Delete ${entries.length > 1 ? subject : html`<${Name} text=${entries[0].name} />`}?`,
    message: describeDeletion(entries, plan) + await describeAudience(entries),
    action: trashed ? 'Move to trash' : 'Delete',
    async onConfirm() {
      const failures = new Map();
      for (const entry of remaining) {
        const { path, inode } = entry;
        await post('/api/files/delete', { path, inode, effect: effect(entry) }).catch((it) => failures.set(entry, it));
      }
      remaining = [...failures.keys()];
      done();
      const [error] = failures.values();
      if (!error) return toast(trashed ? `Moved ${subject} to the trash` : `Deleted ${subject}`);
      if (entries.length > 1) error.message = `${failures.size} of ${subject} could not be deleted. ${error.message}`;
      throw error;
    },
  });
}

export const remove = (entries, done) => confirmDeletion(entries, done).catch(toastError);
