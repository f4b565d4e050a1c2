import { useEffect, useState } from 'preact/hooks';
import { get, session, signIn, site } from '../lib/api.js';
import { html } from '../lib/html.js';
import { visitProvider } from '../lib/provider.js';
import { href } from '../lib/router.js';
import { Button, CommandLine, Notice } from '../ui/components.js';
import { Field } from '../ui/dialogs.js';

const RETRY_MILLIS = 5000;

const goHome = () => location.replace(href('overview'));

const Frame = ({ title, children }) => html`
  <main class="signed-out card stack">
    <img src="/logo.svg" alt="" />
    <h1>${title}</h1>
    ${children}
  </main>`;

/** Takes the secret of a one-time link, which a terminal shows apart from the URL. */
function CodeForm() {
  function submit(event) {
    event.preventDefault();
    location.replace(href('login', { token: event.target.elements.code.value.trim().replace(/.*=/, '') }));
  }
  return html`
    <form class="stack" onSubmit=${submit}>
      <${Field} label="Sign-in code" name="code" required autocomplete="off" />
      <${Button} type="submit" id="use-code">Continue<//>
    </form>`;
}

/** The button for the identity provider, if there is one, and the way in with a link. */
function SharedSignIn() {
  const [provider, setProvider] = useState();
  const begin = () => get('/api/sso/begin').catch((error) => ({ failure: error.message })).then(setProvider);
  useEffect(() => void begin(), []);
  if (!provider) return null;
  const { authorization, failure } = provider;
  return html`
    ${failure && html`<${Notice} tone="warn">${failure}. <${Button} small onClick=${begin}>Retry<//><//>`}
    ${authorization && html`
      <${Button} kind="primary" id="sso" onClick=${() => visitProvider(authorization)}>
        Sign in with your company account
      <//>`}
    <p class="muted">
      ${authorization ? 'Without one, open' : 'Open'} the link in your invitation, or ask for a new one.
      If one of your devices is already connected, this command prints a code:
    </p>
    <${CommandLine} text="skerry console link" />
    <${CodeForm} />`;
}

/** The page without a session. It keeps the URL, so that the requested page appears after signing in. */
export function SignInPage({ identity }) {
  useEffect(() => {
    const timer = identity.retry && setTimeout(signIn, RETRY_MILLIS);
    return () => clearTimeout(timer);
  }, [identity]);
  return html`
    <${Frame} title="Sign in to Skerry">
      ${identity.reason && html`<${Notice}>${identity.reason}.${identity.retry && ' Retrying automatically.'}<//>`}
      ${site.use().shared ? html`<${SharedSignIn} />` : html`
        <p class="muted">
          Paste the code that <code>skerry console</code> printed. For a new one, press Enter in its terminal.
        </p>
        <${CodeForm} />`}
    <//>`;
}

/**
 * Redeems a one-time link. A shared console asks first: a mail scanner must not use up the link, and another person's
 * link must not silently switch the account into which files are uploaded.
 */
export function LoginLinkPage({ token }) {
  const { user } = session.use();
  const { shared } = site.use();
  const [failure, setFailure] = useState();
  const [busy, setBusy] = useState(false);
  async function redeem() {
    setBusy(true);
    const reason = await signIn(token);
    setBusy(false);
    if (reason && shared) setFailure(reason);
    else goHome();
  }
  useEffect(() => {
    if (!shared) redeem();
  }, [token]);
  return shared && html`
    <${Frame} title="Sign in to Skerry">
      ${failure && html`<${Notice} tone="danger">${failure}.<//>`}
      ${user && !failure && html`
        <${Notice} tone="warn">
          You are signed in as ${user}. This link may switch to another account, whose owner would see what you upload.
        <//>`}
      <p class="muted">This link works once. On a computer that others use, sign out when you have finished.</p>
      <div class="row">
        <${Button} kind="primary" disabled=${busy} onClick=${redeem}>Sign in<//>
        ${(user || failure) && html`<${Button} onClick=${goHome}>Cancel<//>`}
      </div>
    <//>`;
}
