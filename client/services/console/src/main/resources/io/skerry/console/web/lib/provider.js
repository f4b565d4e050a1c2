// Signs in through the identity provider. Only this tab knows the state and the verifier, so a response that it did not
// ask for, such as an attacker's own, is never redeemed.
import { adoptSession, hasSignedOut, post, signIn, site } from './api.js';

const PENDING_KEY = 'skerry.sign-in';

export function visitProvider({ url, state, verifier }) {
  const home = new URL(site.get().url);
  // The provider returns to the console's configured address, which could not read this origin's storage.
  if (home.origin !== location.origin) return location.assign(`${home.origin}/${location.hash}`);
  sessionStorage.setItem(PENDING_KEY, JSON.stringify({ state, verifier, page: location.hash.slice(1) }));
  // The provider's own session would let the next person at this computer in with one click.
  location.assign(hasSignedOut() ? `${url}&prompt=login` : url);
}

async function redeem(response) {
  const pending = JSON.parse(sessionStorage.getItem(PENDING_KEY));
  sessionStorage.removeItem(PENDING_KEY);
  history.replaceState(null, '', '/');
  if (!pending || pending.state !== response.get('state')) {
    throw new Error('This sign-in was not started in this tab; try again');
  }
  // Only a fragment, so it cannot lead to another site.
  location.replace(`#${pending.page}`);
  if (response.has('error')) {
    throw new Error(`The identity provider refused: ${response.get('error_description') ?? response.get('error')}`);
  }
  const { token } = await post('/api/sso/finish', { code: response.get('code') ?? '', verifier: pending.verifier });
  adoptSession(token);
}

/** Loads the session, after redeeming the provider's response if this is the callback page. */
export async function start() {
  const response = location.pathname === '/login/callback' && new URLSearchParams(location.search);
  const failure = response && await redeem(response).catch((error) => error.message);
  await signIn(null, failure || undefined);
}
