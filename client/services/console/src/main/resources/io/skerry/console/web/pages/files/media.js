// What the previews of images, PDF and Markdown share.
import { useEffect, useState } from 'preact/hooks';
import { post } from '../../lib/api.js';
import { html } from '../../lib/html.js';
import { withQuery } from '../../lib/router.js';
import { Empty } from '../../ui/components.js';

const WORKERS = { markdown: '/pages/files/markdown-worker.js', pdf: '/vendor/pdf-worker.js' };

// The only policy that the content security policy allows.
const scripts = { createScriptURL: (name) => WORKERS[name] };
const policy = globalThis.trustedTypes?.createPolicy('workers', scripts) ?? scripts;

/** Parsers run in workers, which can be stopped and have no access to the page or its session token. */
export const startWorker = (name) => new Worker(policy.createScriptURL(name), { type: 'module' });

export const isImage = (path) => /\.(avif|bmp|gif|ico|jpe?g|png|svg|webp)$/i.test(path);

/** Returns a single-use URL for an image or PDF. */
export const mediaUrl = async (path, version) => (await post(withQuery('/api/files/media', { path, version }))).url;

export const NoPreview = ({ children }) => html`<${Empty} icon="file" title="No preview">${children}<//>`;

/** Returns the `{ value, error }` of `load(signal)`. The signal aborts when the result is no longer shown. */
export function useLoaded(load, inputs) {
  const [result, setResult] = useState({});
  useEffect(() => {
    const controller = new AbortController();
    load(controller.signal)
      .then((value) => ({ value }), (error) => ({ error }))
      .then((outcome) => controller.signal.aborted || setResult(outcome));
    return () => controller.abort();
  }, inputs);
  return result;
}
