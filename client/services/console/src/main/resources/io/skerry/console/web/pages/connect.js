import { useState } from 'preact/hooks';
import { post, session, site } from '../lib/api.js';
import { html } from '../lib/html.js';
import { ROLE_TITLES } from '../lib/roles.js';
import { Button, Card, CommandLine, Notice, PageHeader } from '../ui/components.js';
import { Field, toastMirrorWarnings } from '../ui/dialogs.js';

/** Confirms the code of `skerry login`. The code is never part of the URL, so that a link alone connects nothing. */
export function ConnectPage() {
  const { user, role } = session.use();
  const [state, setState] = useState({});
  async function confirm(event) {
    event.preventDefault();
    const { code, privileged } = event.target.elements;
    setState({ busy: true });
    const request = { code: code.value, privileged: privileged?.checked ?? false };
    const confirmed = post('/api/device/confirm', request).then((it) => toastMirrorWarnings(it.mirrorWarnings));
    setState(await confirmed.then(() => ({ done: true }), (error) => ({ error })));
  }
  return html`
    <${PageHeader} title="Connect a device" description="A connected device can synchronize and mount your files." />
    <${Card} title="1. Run this command on the device"><${CommandLine} text=${site.get().loginCommand} /><//>
    <${Card} title="2. Enter the code that it shows">
      ${state.done ? html`<${Notice} tone="ok" title="Confirmed">Continue in the device's terminal.<//>` : html`
        <form class="stack" onSubmit=${confirm}>
          <${Notice} tone="warn">
            The device will act as ${user}, with access to all your files. Never enter a code that someone sent you.
          <//>
          <${Field} label="Code" name="code" required autocapitalize="characters" placeholder="XXXX-XXXX-XXXX" />
          ${role !== 'user' && html`
            <label class="row"><input type="checkbox" name="privileged" />Give it the role ${ROLE_TITLES[role]}</label>`}
          ${state.error && html`<${Notice} tone="danger">${state.error.message}.<//>`}
          <div><${Button} kind="primary" type="submit" disabled=${state.busy}>Connect<//></div>
        </form>`}
    <//>`;
}
