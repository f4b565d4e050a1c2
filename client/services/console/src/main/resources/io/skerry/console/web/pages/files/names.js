// File names are chosen by other users. Characters that could hide or reorder text are shown as escape sequences.
import { html } from '../../lib/html.js';
import { Icon } from '../../ui/icons.js';

const INVISIBLE = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/u;
const PART_OF_EMOJI = /(?<=\p{Extended_Pictographic})\uFE0F|(?<=[^\0-\xFF])\u200D(?=\p{Extended_Pictographic})/u;
const AMBIGUOUS = /\\|(?<=^|[ /]) | (?=$|\/)/u;
const IN_NAMES = new RegExp(`((?!${PART_OF_EMOJI.source})${INVISIBLE.source}|${AMBIGUOUS.source})`, 'gu');
const IN_CONTENT = /((?!\t)[\p{Cc}\p{Bidi_Control}])/gu;
const SHORT_ESCAPES = { '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' };
const TYPE_ICONS = { directory: 'folder', 'symbolic-link': 'link' };

const escape = (char) => SHORT_ESCAPES[char] ?? `\\u{${char.codePointAt(0).toString(16).toUpperCase()}}`;

const highlight = (text, pattern) =>
  text.split(pattern).map((part, index) => (index % 2 ? html`<span class="escape">${escape(part)}</span>` : part));

/** Returns a name, path or message as plain text, for labels. */
export const printable = (text) => text.replace(IN_NAMES, escape);

/** Returns one line of a file as plain text. */
export const printableLine = (text) => text.replace(IN_CONTENT, escape);

/** Shows a name or path. Each component is isolated, so that right-to-left names keep their order. */
export const Name = ({ text }) => html`
  <span class="file-name">
    ${text.split('/').map((name, index) => html`${index ? '/' : ''}<bdi dir="ltr">${highlight(name, IN_NAMES)}</bdi>`)}
  </span>`;

export const EntryName = ({ type, icon = TYPE_ICONS[type] ?? 'file', name, href, children }) => html`
  <div class="entry entry-${icon}">
    <${Icon} name=${icon} />
    <div><${href ? 'a' : 'span'} href=${href}><${Name} text=${name} /><//>${children}</div>
  </div>`;
