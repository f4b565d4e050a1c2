// Previews by file name. No content becomes a document: see ADR 0040.
import { useState } from 'preact/hooks';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { Async, Loading } from '../../ui/components.js';
import { Markdown } from './markdown.js';
import { isImage, mediaUrl, NoPreview, useLoaded } from './media.js';
import { printable } from './names.js';
import { link } from './paths.js';
import { Pdf } from './pdf.js';
import { Text } from './text.js';

const isPdf = (path) => /\.pdf$/i.test(path);

/** Returns whether a file's preview is a picture, so that a comparison of its lines is of no use. */
export const isMedia = (path) => isImage(path) || isPdf(path);

function Picture({ path, version }) {
  const { value: url, error } = useLoaded(() => mediaUrl(path, version), []);
  const [broken, setBroken] = useState(false);
  if (error || broken) return html`<${NoPreview}>${error?.message ?? 'The browser cannot show this image.'}<//>`;
  if (!url) return html`<${Loading} />`;
  return html`<div class="media"><img src=${url} alt=${printable(path)} onError=${() => setBroken(true)} /></div>`;
}

function Excerpt({ path, version, linkTo }) {
  const show = (excerpt) => (excerpt.text && /\.(md|markdown)$/i.test(path)
    ? html`<${Markdown} excerpt=${excerpt} path=${path} linkTo=${linkTo} />`
    : html`<${Text} ...${excerpt} />`);
  return html`<${Async} query=${useQuery('/api/files/preview', { path, version })}>${show}<//>`;
}

/** Shows a file or one of its versions. `linkTo` returns the URL for a path that a Markdown file links to. */
export function Preview({ path, version, linkTo = link }) {
  const view = isImage(path) ? Picture : isPdf(path) ? Pdf : Excerpt;
  return html`<${view} key="${version}:${path}" path=${path} version=${version} linkTo=${linkTo} />`;
}
