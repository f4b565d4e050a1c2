import { withQuery } from './router.js';
import { createStore } from './store.js';

// Not a cookie: browsers send cookies to every port of a host.
const TOKEN_KEY = 'skerry.session';
const SIGNED_OUT_KEY = 'skerry.signed-out';

/** `{ user, role, cluster }` when signed in, `{ reason }` when signed out, and undefined at startup. */
export const session = createStore();

/** `{ shared }`, and for a shared console `{ url, loginCommand }`. Known before the session is. */
export const site = createStore({});

const secretInUrl = () => location.hash.match(/^#\/link\/([\w-]*)/)?.[1];

/** The secret of the share link that this page shows, if any. Such a page never uses the browser's session. */
export const linkSecret = secretInUrl();
addEventListener('hashchange', () => secretInUrl() !== linkSecret && location.reload());

/** The error with which the link was last refused, if it was. */
export const linkRefusal = createStore();

const LINK_KEY = `skerry.link.${linkSecret}`;

const currentToken = () =>
  linkSecret === undefined ? localStorage.getItem(TOKEN_KEY) : sessionStorage.getItem(LINK_KEY) ?? `link.${linkSecret}`;

export class ApiError extends Error {
  constructor(status, { code, message }) {
    // Messages quote file names, which must not reorder the text around them.
    super(message.replace(/\p{Bidi_Control}/gu, '\uFFFD'));
    this.status = status;
    this.code = code;
  }
}

const disconnected = () =>
  site.get().shared || linkSecret ? 'Check your network connection' : 'Check that "skerry console" is still running';

/** Uses XMLHttpRequest because fetch cannot report upload progress. */
function request(method, url, { body, signal, onProgress, token = currentToken() }) {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const xhr = new XMLHttpRequest();
    const abort = () => xhr.abort();
    xhr.open(method, url);
    xhr.responseType = 'json';
    xhr.setRequestHeader('Authorization', `Bearer ${token}`);
    if (onProgress) xhr.upload.onprogress = (event) => onProgress(event.loaded);
    xhr.onload = () => {
      if (xhr.status === 200) return resolve(xhr.response);
      const error = new ApiError(xhr.status, xhr.response ?? { code: 'INTERNAL', message: xhr.statusText });
      if (xhr.status === 401 && token === currentToken()) {
        if (linkSecret === undefined) endSession(error.message);
        else linkRefusal.set(error);
      }
      reject(error);
    };
    xhr.onerror = () =>
      reject(new ApiError(0, { code: 'DISCONNECTED', message: disconnected() }));
    xhr.onabort = () => reject(new DOMException('Canceled', 'AbortError'));
    xhr.onloadend = () => signal?.removeEventListener('abort', abort);
    signal?.addEventListener('abort', abort);
    xhr.send(body);
  });
}

export const get = (path, params, signal) => request('GET', withQuery(path, params), { signal });

export const post = (path, body = {}, signal) =>
  request('POST', path, { body: new Blob([JSON.stringify(body)], { type: 'application/json' }), signal });

/** Streams a file as the body of a POST request. `onProgress` receives the bytes sent so far. */
export const upload = (path, params, file, { signal, onProgress } = {}) =>
  request('POST', withQuery(path, params), { body: file, signal, onProgress });

/** Obtains a single-use URL and passes it to the browser's download manager. */
export async function download(path, params, body) {
  const { url } = await post(withQuery(path, params), body);
  Object.assign(document.createElement('a'), { href: url, download: '' }).click();
}

export function adoptSession(token) {
  localStorage.removeItem(SIGNED_OUT_KEY);
  localStorage.setItem(TOKEN_KEY, token);
}

export const hasSignedOut = () => localStorage.getItem(SIGNED_OUT_KEY) !== null;

function endSession(reason) {
  localStorage.removeItem(TOKEN_KEY);
  session.set({ reason });
}

/** Exchanges the login token, if any, for a session. Falls back to the stored one, or shows `reason`. */
export async function signIn(token, reason) {
  try {
    if (site.get().shared === undefined) site.set(await get('/api/console'));
    if (token) localStorage.setItem(TOKEN_KEY, (await request('POST', '/api/login', { token })).token);
  } catch (error) {
    reason = error.message;
  }
  try {
    session.set(localStorage.getItem(TOKEN_KEY) ? await get('/api/session') : { reason });
  } catch (error) {
    // The stored session may outlast an outage.
    session.set({ reason: reason ?? error.message, retry: error.status !== 401 });
  }
  return reason;
}

/** Exchanges the link's password for a token, which this tab keeps. */
export async function unlockLink(password) {
  const { token } = await request('POST', '/api/login', { token: `link.${linkSecret}.${encodeURIComponent(password)}` });
  sessionStorage.setItem(LINK_KEY, token);
  linkRefusal.set(undefined);
}

export async function signOut() {
  localStorage.setItem(SIGNED_OUT_KEY, 'yes');
  const failure = await post('/api/logout').then(() => null, (error) => error);
  const unconfirmed = failure && failure.status !== 401 && site.get().shared;
  endSession(unconfirmed
    ? 'You have signed out here, but the server did not confirm it; revoke this session on your account page'
    : 'You have signed out');
}

// Follow sign-in and sign-out in other tabs.
addEventListener('storage', (event) => event.key === TOKEN_KEY && linkSecret === undefined && signIn());
