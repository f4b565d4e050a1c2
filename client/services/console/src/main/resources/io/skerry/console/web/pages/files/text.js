import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { Async, Empty, Notice } from '../../ui/components.js';
import { printableLine } from './names.js';

const NO_DIFF = {
  equal: ['No differences', 'The contents are identical.'],
  binary: ['Binary files differ', 'Download both to compare them.'],
  'too-large': ['Too large to compare', 'The limit is 1 MiB. Download both to compare them.'],
};

export const Truncated = () => html`<${Notice}>Only the beginning is shown. Download the file to see all of it.<//>`;

/** A line is `{ gutters, text, kind }`. */
const Lines = ({ label, lines, truncated }) => html`
  ${truncated && html`<${Truncated} />`}
  <div class="lines mono" role="group" aria-label=${label} tabindex="0">
    ${lines.map(({ gutters, text, kind }) => html`
      <div class=${kind}>
        ${gutters.map((gutter) => html`<span>${gutter}</span>`)}<code>${printableLine(text)}</code>
      </div>`)}
  </div>`;

/** Shows the start of a file as plain text. */
export function Text({ kind, text, truncated }) {
  if (kind === 'binary') return html`<${Empty} icon="file" title="No preview">Download this file to open it.<//>`;
  if (!text) return html`<${Empty} icon="file" title="This file is empty" />`;
  const lines = text.replace(/\r?\n$/, '').split(/\r?\n/).map((line, i) => ({ gutters: [i + 1], text: line }));
  return html`<${Lines} label="Preview" lines=${lines} truncated=${truncated} />`;
}

function parseHunks(diff) {
  let before;
  let after;
  return diff.split('\n').filter(Boolean).map((line) => {
    const text = line.slice(1);
    if (line[0] === ' ') return { gutters: [before++, after++, ''], text };
    if (line[0] === '-') return { gutters: [before++, '', '−'], text, kind: 'removed' };
    if (line[0] === '+') return { gutters: ['', after++, '+'], text, kind: 'added' };
    const header = line.match(/^@@ -(\d+)\S* \+(\d+)/);
    if (header) [, before, after] = header.map(Number);
    return { gutters: ['', '', ''], text: line, kind: 'hunk' };
  });
}

/** Shows the differences between two files, or two versions of one. */
export function Diff({ path, version, oldPath = path, oldVersion }) {
  function show({ kind, text, truncated }) {
    if (kind === 'text') return html`<${Lines} label="Changes" lines=${parseHunks(text)} truncated=${truncated} />`;
    const [title, advice] = NO_DIFF[kind];
    return html`<${Empty} icon="file" title=${title}>${advice}<//>`;
  }
  return html`<${Async} query=${useQuery('/api/files/diff', { path, version, oldPath, oldVersion })}>${show}<//>`;
}
