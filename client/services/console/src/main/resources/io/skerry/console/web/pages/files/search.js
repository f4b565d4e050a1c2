import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { post } from '../../lib/api.js';
import { plural } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { navigate } from '../../lib/router.js';
import { Button, Empty, ErrorState, Loading, Table } from '../../ui/components.js';
import { DETAIL_COLUMNS, Summary } from './controls.js';
import { EntryName, Name } from './names.js';
import { link, parentOf } from './paths.js';

const RESULTS_PER_STEP = 100;

/** Sets the URL parameter `q`. */
export function SearchForm({ params }) {
  const input = useRef();
  useLayoutEffect(() => {
    input.current.value = params.q ?? '';
  }, [params.q]);
  const show = () => navigate('files', { ...params, after: null, q: input.current.value.trim() || null });
  function submit(event) {
    event.preventDefault();
    show();
  }
  return html`
    <form class="row search" role="search" onSubmit=${submit}>
      <input class="grow" type="search" name="q" ref=${input} placeholder="Search in this folder" maxlength="255"
        aria-label="Search by name in this folder and below" autocomplete="off"
        onInput=${() => input.current.value || show()} />
      <${Button} type="submit" icon="search" label="Search" />
    </form>`;
}

/** Requests one part of the tree after another, until there are enough results. */
function useSearch(path, text) {
  const [state, setState] = useState({ matches: [], inaccessible: 0, next: '', wanted: RESULTS_PER_STEP });
  const running = state.next !== null && !state.error && state.matches.length < state.wanted;
  useEffect(() => {
    if (!running) return undefined;
    const controller = new AbortController();
    post('/api/files/search', { path, text, after: state.next }, controller.signal).then(
      ({ matches, inaccessible, next }) => setState({
        ...state, matches: [...state.matches, ...matches], inaccessible: state.inaccessible + inaccessible, next,
      }),
      (error) => controller.signal.aborted || setState({ ...state, error }),
    );
    return () => controller.abort();
  }, [state]);
  const resume = () => setState({ ...state, error: undefined, wanted: state.matches.length + RESULTS_PER_STEP });
  return { ...state, running, resume };
}

export function SearchResults({ path, text }) {
  const { matches, inaccessible, next, error, running, resume } = useSearch(path, text);
  const nameCell = (entry) => html`
    <${EntryName} type=${entry.type} name=${entry.name} href=${link(entry.path)}>
      <div class="muted small">
        In <a class="location" href=${link(parentOf(entry.path))}><${Name} text=${parentOf(entry.path)} /></a>
      </div>
      <${Summary} entry=${entry} />
    <//>`;
  const columns = [{ title: 'Name', cell: nameCell }, ...DETAIL_COLUMNS];
  const skipped = inaccessible > 0 ? `; skipped ${plural(inaccessible, 'folder')} that you cannot open` : '';
  const nothing = running ? html`<${Loading} />` : html`<${Empty} icon="search" title="No matching names" />`;
  return html`
    ${(matches.length > 0 || !error) && html`
      <div class="listing">
        <${Table} label="Search results" columns=${columns} rows=${matches} rowKey=${(it) => it.path}
          empty=${nothing} />
      </div>`}
    ${error && html`<${ErrorState} error=${error} retry=${resume} />`}
    <div class="pager row toolbar">
      <span class="muted small" role="status">
        ${running ? 'Searching…' : plural(matches.length, 'result') + skipped}
      </span>
      ${next && !running && !error && html`<${Button} small onClick=${resume}>Find more<//>`}
    </div>`;
}
