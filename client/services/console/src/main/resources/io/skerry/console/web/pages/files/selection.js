import { useRef, useState } from 'preact/hooks';
import { html } from '../../lib/html.js';
import { printable } from './names.js';

const ARROWS = { ArrowUp: -1, ArrowDown: 1 };

/** Tracks the selected entries of a folder, across its pages. `rows` are those of the current page. */
export function useSelection(rows) {
  const [chosen, setChosen] = useState(new Map());
  const anchor = useRef();
  function set(entries, selected) {
    const next = new Map(chosen);
    entries.forEach((entry) => (selected ? next.set(entry.name, entry) : next.delete(entry.name)));
    setChosen(next);
  }
  const has = (entry) => chosen.has(entry.name);

  /** With Shift, a click applies to all rows since the previous one. */
  function click(entry, { shiftKey, target }) {
    const index = rows.indexOf(entry);
    const previous = shiftKey ? rows.findIndex(({ name }) => name === anchor.current) : -1;
    const from = previous < 0 ? index : previous;
    anchor.current = entry.name;
    set(rows.slice(Math.min(from, index), Math.max(from, index) + 1), target.checked);
  }

  /** Arrow keys move between the rows, and extend the selection with Shift. */
  function onKeyDown(event) {
    const boxes = [...event.currentTarget.querySelectorAll('tbody [type=checkbox]')];
    const index = boxes.findIndex((box) => box.closest('tr').contains(event.target));
    const next = index + ARROWS[event.key];
    if (boxes[next]) {
      boxes[next].focus();
      if (event.shiftKey) set(rows.filter((_, row) => row === index || row === next), true);
    } else if (event.key === 'a' && (event.ctrlKey || event.metaKey)) {
      set(rows, true);
    } else if (event.key === 'Escape') {
      setChosen(new Map());
    } else {
      return;
    }
    event.preventDefault();
  }

  const all = rows.length > 0 && rows.every(has);
  const column = {
    kind: 'select',
    title: html`
      <label>
        <input type="checkbox" aria-label="Select all on this page" checked=${all}
          indeterminate=${!all && rows.some(has)} onClick=${() => set(rows, !all)} />
      </label>`,
    cell: (entry) => html`
      <label>
        <input type="checkbox" aria-label="Select ${printable(entry.name)}" checked=${has(entry)}
          onClick=${(event) => click(entry, event)} />
      </label>`,
  };
  return { entries: [...chosen.values()], clear: () => setChosen(new Map()), column, onKeyDown };
}
