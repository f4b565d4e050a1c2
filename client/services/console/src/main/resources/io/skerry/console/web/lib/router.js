import { createStore } from './store.js';

/** Appends the parameters that are neither null nor undefined as a query string. */
export function withQuery(path, params = {}) {
  const query = new URLSearchParams(Object.entries(params).filter(([, value]) => value != null)).toString();
  return query ? `${path}?${query.replaceAll('%2F', '/')}` : path;
}

export const href = (page, params) => withQuery(`#/${page}`, params);

export function navigate(page, params) {
  location.hash = href(page, params);
}

function parse() {
  const [, page, query] = location.hash.match(/^#?\/?([^?]*)(.*)$/);
  return { page: page || 'overview', params: Object.fromEntries(new URLSearchParams(query)) };
}

/** The current `{ page, params }`, from a URL of the form `#/page?name=value`. */
export const route = createStore(parse());

addEventListener('hashchange', () => route.set(parse()));
