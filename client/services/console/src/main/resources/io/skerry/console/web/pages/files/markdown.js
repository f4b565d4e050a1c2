// Renders Markdown tokens as elements from a fixed list. HTML stays text, and only the cluster's own images are loaded.
import { h } from 'preact';
import { html } from '../../lib/html.js';
import { Loading } from '../../ui/components.js';
import { isImage, mediaUrl, startWorker, useLoaded } from './media.js';
import { Text, Truncated } from './text.js';

const PARSE_MILLIS = 5000;
const MAX_IMAGES = 40;
const TAGS = { paragraph: 'p', blockquote: 'blockquote', list_item: 'li', strong: 'strong', em: 'em', del: 'del' };
const ENTITIES = new Map(Object.entries({
  amp: '&', lt: '<', gt: '>', quot: '"', apos: "'", nbsp: '\xA0', copy: '©', reg: '®', ndash: '–', mdash: '—',
}));

/** Returns the tokens, or null if the text is too complex. */
function parse(text, signal) {
  const worker = startWorker('markdown');
  return new Promise((resolve) => {
    worker.onmessage = worker.onmessageerror = worker.onerror = ({ data }) => resolve(data ?? null);
    AbortSignal.any([signal, AbortSignal.timeout(PARSE_MILLIS)]).onabort = () => resolve(null);
    worker.postMessage(text);
  }).finally(() => worker.terminate());
}

const decode = (text) => text.replace(/&(?:#(\d{1,6}|x[\da-f]{1,5})|(\w+));/gi, (all, code, name) =>
  (code ? String.fromCodePoint(Number(`0${code}`)) : ENTITIES.get(name) ?? all));

/** Returns `{ url }` for a web or mail address, `{ path }` for a relative reference, and `{}` for anything else. */
function resolve(reference, from) {
  if (/^(https?:\/\/|mailto:)/i.test(reference)) return { url: decode(reference) };
  if (/^([/#?]|[^/]*:|$)/.test(reference)) return {};
  try {
    const base = `file://${from.split('/').map(encodeURIComponent).join('/')}`;
    return { path: decodeURIComponent(new URL(reference, base).pathname) };
  } catch {
    return {};
  }
}

const External = ({ url, children }) =>
  html`<a href=${url} title=${url} target="_blank" rel="noopener noreferrer">${children}</a>`;

const Omitted = ({ alt }) => html`<span class="muted">[${alt || 'Image'}]</span>`;

function Figure({ path, alt }) {
  const { value: url } = useLoaded(() => mediaUrl(path), [path]);
  return url ? html`<img src=${url} alt=${alt} />` : html`<${Omitted} alt=${alt} />`;
}

function table({ header, rows }, context) {
  const row = (tag, cells) =>
    h('tr', {}, cells.map(({ tokens, align }) => h(tag, { style: { textAlign: align } }, render(tokens, context))));
  return html`<table><thead>${row('th', header)}</thead><tbody>${rows.map((it) => row('td', it))}</tbody></table>`;
}

function renderToken(token, context) {
  const { type, text } = token;
  const children = () => render(token.tokens ?? token.items, context);
  switch (type) {
    case 'space':
    case 'def':
      return null;
    case 'text':
      return token.tokens ? children() : decode(text);
    case 'escape':
      return text;
    case 'heading':
      return h(`h${Math.min(token.depth + 2, 6)}`, {}, children()); // below the headings of the page
    case 'list':
      return token.ordered ? h('ol', { start: token.start }, children()) : h('ul', {}, children());
    case 'checkbox':
      return token.checked ? '☑ ' : '☐ ';
    case 'code':
      return html`<pre>${text}</pre>`;
    case 'codespan':
      return html`<code>${text}</code>`;
    case 'br':
    case 'hr':
      return h(type);
    case 'html':
      return /^<br ?\/?>$/i.test(text) ? h('br') : h(token.block ? 'pre' : 'code', { class: 'muted' }, text.trim());
    case 'table':
      return table(token, context);
    case 'link': {
      const { url, path } = resolve(token.href, context.path);
      if (url) return html`<${External} url=${url}>${children()}<//>`;
      return path ? html`<a href=${context.linkTo(path)}>${children()}</a>` : children();
    }
    case 'image': {
      const { path } = resolve(token.href, context.path);
      const shown = path && isImage(path) && context.images++ < MAX_IMAGES;
      return html`<${shown ? Figure : Omitted} path=${path} alt=${text} />`;
    }
    default:
      return TAGS[type] ? h(TAGS[type], {}, children()) : token.raw;
  }
}

const render = (tokens, context) => tokens.map((token) => renderToken(token, context));

export function Markdown({ excerpt, path, linkTo }) {
  const { value: tokens } = useLoaded((signal) => parse(excerpt.text, signal), [excerpt.text]);
  if (tokens === undefined) return html`<${Loading} />`;
  if (tokens === null) return html`<${Text} ...${excerpt} />`;
  return html`
    ${excerpt.truncated && html`<${Truncated} />`}
    <article class="markdown" tabindex="0">${render(tokens, { path, linkTo, images: 0 })}</article>`;
}
