// Draws a PDF on a canvas, one page at a time. Its scripts, forms, links and attachments are ignored.
import { useRef, useState } from 'preact/hooks';
import { html } from '../../lib/html.js';
import { Button, Loading } from '../../ui/components.js';
import { mediaUrl, NoPreview, startWorker, useLoaded } from './media.js';

const LIBRARY = '/vendor/pdfjs';
const MAX_CANVAS_SIDE = 4096;
const OPTIONS = {
  useWasm: false, // the content security policy forbids it
  disableFontFace: true, // embedded fonts do not reach the operating system
  maxImageSize: 2 ** 27,
  verbosity: 0,
  cMapUrl: `${LIBRARY}/cmaps/`,
  standardFontDataUrl: `${LIBRARY}/standard_fonts/`,
  wasmUrl: `${LIBRARY}/wasm/`,
};

async function open(path, version, signal) {
  const response = await fetch(await mediaUrl(path, version), { signal });
  if (!response.ok) throw new Error((await response.json()).message);
  const [data, { getDocument, PDFWorker }] = await Promise.all([response.arrayBuffer(), import('/vendor/pdf.js')]);
  signal.throwIfAborted();
  const port = startWorker('pdf');
  const task = getDocument({ ...OPTIONS, data, worker: new PDFWorker({ port, verbosity: 0 }) });
  signal.addEventListener('abort', () => port.terminate());
  return task.promise.catch(({ name }) => {
    throw new Error(name === 'PasswordException' ? 'This PDF has a password.' : 'This is not a valid PDF.');
  });
}

/** Returns the text of the page. */
async function draw(pdf, number, canvas, signal) {
  const page = await pdf.getPage(number);
  signal.throwIfAborted();
  const { width, height } = page.getViewport({ scale: 1 });
  const sharp = (canvas.clientWidth * Math.max(2, devicePixelRatio)) / width;
  const viewport = page.getViewport({ scale: Math.min(sharp, MAX_CANVAS_SIDE / Math.max(width, height)) });
  Object.assign(canvas, { width: viewport.width, height: viewport.height });
  const task = page.render({ canvas, viewport });
  signal.addEventListener('abort', () => task.cancel());
  await task.promise.finally(() => page.cleanup());
  return (await page.getTextContent()).items.map(({ str }) => str).join(' ');
}

function Page({ pdf, number }) {
  const canvas = useRef();
  const { value: text, error } = useLoaded((signal) => draw(pdf, number, canvas.current, signal), []);
  if (error) return html`<${NoPreview}>This page cannot be shown.<//>`;
  return html`<div class="media"><canvas ref=${canvas} aria-busy=${text === undefined}>${text}</canvas></div>`;
}

export function Pdf({ path, version }) {
  const { value: pdf, error } = useLoaded((signal) => open(path, version, signal), []);
  const [number, setNumber] = useState(1);
  if (error) return html`<${NoPreview}>${error.message}<//>`;
  if (!pdf) return html`<${Loading} />`;
  return html`
    <nav class="pdf-pages row toolbar" aria-label="Pages">
      <span class="muted small" aria-live="polite">Page ${number} of ${pdf.numPages}</span>
      <div class="row">
        <${Button} small disabled=${number === 1} onClick=${() => setNumber(number - 1)}>Previous<//>
        <${Button} small disabled=${number === pdf.numPages} onClick=${() => setNumber(number + 1)}>Next<//>
      </div>
    </nav>
    <${Page} key=${number} pdf=${pdf} number=${number} />`;
}
