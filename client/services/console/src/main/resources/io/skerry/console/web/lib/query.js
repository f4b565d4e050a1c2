import { useEffect, useState } from 'preact/hooks';
import { get } from './api.js';
import { withQuery } from './router.js';

const RETRY_MILLIS = 3000;

/**
 * Loads `path`, unless it is null, and returns `{ data, error, loading, reload }`. With `every`, it polls at that
 * interval in milliseconds while the tab is visible. Requests never overlap. During an outage it keeps the last data
 * and retries.
 */
export function useQuery(path, params, { every } = {}) {
  const url = path && withQuery(path, params);
  const [state, setState] = useState({});
  const [generation, setGeneration] = useState(0);

  useEffect(() => {
    if (!url) return undefined;
    const controller = new AbortController();
    let timer;
    const schedule = (delay) => {
      if (delay) timer = setTimeout(() => (document.hidden ? schedule(delay) : load()), delay);
    };
    async function load() {
      try {
        setState({ url, data: await get(url, {}, controller.signal) });
        schedule(every);
      } catch (error) {
        if (controller.signal.aborted) return;
        const outage = error.status === 0 || error.status === 503;
        setState((last) => ({ url, error, data: outage && last.url === url ? last.data : undefined }));
        // Polling a refused call would fill the audit log.
        if (error.status !== 403) schedule(outage ? RETRY_MILLIS : every);
      }
    }
    load();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [url, every, generation]);

  const { data, error } = state.url === url ? state : {};
  return { data, error, loading: data === undefined && !error, reload: () => setGeneration((n) => n + 1) };
}
