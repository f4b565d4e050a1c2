import { useRef } from 'preact/hooks';
import { download } from '../../lib/api.js';
import { bytes, dateTime, plural } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { navigate } from '../../lib/router.js';
import { Button } from '../../ui/components.js';
import { toastError } from '../../ui/dialogs.js';
import { printable } from './names.js';

export const downloadFile = (path, version) => download('/api/files/download', { path, version }).catch(toastError);

/** An icon button that does `verb` to the row called `name`. */
export const RowAction = ({ icon, verb, name, onClick }) =>
  html`<${Button} small kind="ghost" icon=${icon} label="${verb} ${printable(name)}" onClick=${onClick} />`;

const size = (entry) => (entry.type === 'regular' ? bytes(entry.size) : '–');

/** Columns of a listing, with their sort keys. A phone shows the `Summary` below the name instead. */
export const DETAIL_COLUMNS = [
  { title: 'Size', sort: 'size', kind: 'number detail', cell: size },
  { title: 'Modified', sort: 'time', kind: 'detail', cell: (entry) => dateTime(entry.mtime) },
  { title: 'Owner', kind: 'detail', cell: (entry) => entry.owner },
];

export const Summary = ({ entry }) => html`
  <div class="muted small phone-only">
    ${entry.type === 'regular' && `${size(entry)} · `}${dateTime(entry.mtime)}
  </div>`;

/** A select for the URL parameter `name`. The options are `[value, title]` pairs. */
export const ParamSelect = ({ label, name, options, params }) => html`
  <select name=${name} aria-label=${label} value=${params[name] ?? ''}
    onChange=${(event) => navigate('files', { ...params, after: null, [name]: event.target.value || null })}>
    ${options.map(([value, title]) => html`<option value=${value}>${title}</option>`)}
  </select>`;

/** Moves the URL's cursor `after` through a listing. Cursors lead only forward, so it remembers the way back. */
export function Pager({ page, params }) {
  const previous = useRef(new Map()).current;
  const { after } = params;
  if (!after && !page?.entries.length) return null;
  function show(cursor) {
    navigate('files', { ...params, after: cursor });
    scrollTo(0, 0);
  }
  function showNext() {
    if (!page) return;
    previous.set(page.next, after);
    show(page.next);
  }
  const paged = after || page.next;
  return html`
    <div class="pager row toolbar">
      <span class="muted small">${page && plural(page.entries.length, 'item') + (paged ? ' on this page' : '')}</span>
      ${paged && html`
        <nav class="row" aria-label="Pages">
          <${Button} small disabled=${!after} onClick=${() => show()}>First<//>
          <${Button} small disabled=${!previous.has(after)} onClick=${() => show(previous.get(after))}>Previous<//>
          <${Button} small disabled=${page && !page.next} onClick=${showNext}>Next<//>
        </nav>`}
    </div>`;
}
