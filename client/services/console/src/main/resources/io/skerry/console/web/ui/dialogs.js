import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { html } from '../lib/html.js';
import { createStore } from '../lib/store.js';
import { Button, errorTitle, Notice } from './components.js';

const TOAST_MILLIS = 5000;
const dialogs = createStore([]);
const toasts = createStore([]);
let nextKey = 0;

function add(store, content) {
  const entry = { key: nextKey++, content, remove: () => store.set(store.get().filter((it) => it !== entry)) };
  store.set([...store.get(), entry]);
  return entry;
}

/** Shows a short message. One with the tone 'danger' stays until it is dismissed. */
export function toast(message, tone = 'ok') {
  const { remove } = add(toasts, { message, tone });
  if (tone !== 'danger' && tone !== 'warn') setTimeout(remove, TOAST_MILLIS);
}

/** Announces the sites at which a change to an account must be repeated. */
export const toastMirrorWarnings = (mirrorWarnings = []) => mirrorWarnings.forEach((it) => toast(it, 'warn'));

export const toastError = (error) => toast(`${errorTitle(error)}: ${error.message}`, 'danger');

/** Opens a modal dialog around a `Dialog` or `FormDialog`, or a component that renders one. */
export function openDialog(content) {
  add(dialogs, content);
}

export const closeDialogs = () => dialogs.set([]);

const closeEnclosing = (event) => event.target.closest('dialog').close();

function Modal({ content, remove }) {
  const ref = useRef();
  useLayoutEffect(() => {
    ref.current.ariaLabel = ref.current.querySelector('h2')?.textContent;
    ref.current.showModal();
  }, []);
  return html`<dialog ref=${ref} onClose=${remove}>${content}</dialog>`;
}

export const Dialog = ({ title, wide, footer, children }) => html`
  <div class="dialog ${wide ? 'wide' : ''}">
    <h2>${title}</h2>
    <div class="dialog-body stack">${children}</div>
    <div class="dialog-footer row">${footer ?? html`<${Button} onClick=${closeEnclosing}>Close<//>`}</div>
  </div>`;

/** Passes the values of its fields to `onSubmit`. Closes when that succeeds, and otherwise shows the error. */
export function FormDialog({ title, wide, action, danger, disabled, onSubmit, children }) {
  const [{ busy, error }, setState] = useState({});
  async function submit(event) {
    event.preventDefault();
    if (busy) return;
    const dialog = event.target.closest('dialog');
    setState({ busy: true });
    try {
      const next = await onSubmit(Object.fromEntries(new FormData(event.target)));
      dialog.close();
      if (next?.dialog) openDialog(next.dialog);
    } catch (failure) {
      if (dialog.open && dialog.isConnected) setState({ error: failure });
      else toastError(failure);
    }
  }
  const footer = html`
    <${Button} onClick=${closeEnclosing}>${busy ? 'Hide' : 'Cancel'}<//>
    <${Button} type="submit" kind=${danger ? 'danger' : 'primary'} disabled=${disabled} aria-busy=${busy}>
      ${action}
    <//>`;
  return html`
    <form onSubmit=${submit}>
      <${Dialog} title=${title} wide=${wide} footer=${footer}>
        ${children}
        ${error && html`<${Notice} tone="danger" title=${errorTitle(error)}>${error.message}<//>`}
      <//>
    </form>`;
}

/** A labeled input, or a select if it has `options`: strings or `[value, title]` pairs. */
export function Field({ label, hint, options, initial, ...rest }) {
  const id = useId();
  const ref = useRef();
  useLayoutEffect(() => {
    if (initial != null) ref.current[rest.type === 'checkbox' ? 'checked' : 'value'] = initial;
  }, []);
  const props = { id, ref, 'aria-describedby': hint && `${id}-hint`, ...rest };
  const option = ([value, title = value]) => html`<option value=${value}>${title}</option>`;
  return html`
    <div class="field">
      <label for=${id}>${label}</label>
      ${options
        ? html`<select ...${props}>${options.map((it) => option([it].flat()))}</select>`
        : html`<input autocomplete="off" spellcheck=${false} ...${props} />`}
      ${hint && html`<p id="${id}-hint" class="muted small">${hint}</p>`}
    </div>`;
}

export function Confirmation({ message, typeName, danger = true, onConfirm, ...rest }) {
  const [typed, setTyped] = useState('');
  return html`
    <${FormDialog} danger=${danger} disabled=${typeName && typed !== typeName} onSubmit=${onConfirm} ...${rest}>
      ${typeof message === 'string' ? html`<p>${message}</p>` : message}
      ${typeName && html`
        <${Field} label=${html`Type <code>${typeName}</code> to confirm`} name="confirmation"
          onInput=${(event) => setTyped(event.target.value)} />`}
    <//>`;
}

/** Asks before running `onConfirm`. Takes `{ title, message, action, onConfirm }`, and `typeName` if data is lost. */
export const confirm = (options) => openDialog(html`<${Confirmation} ...${options} />`);

export const Overlays = () => html`
  ${dialogs.use().map((entry) => html`<${Modal} ...${entry} />`)}
  <div class="toasts" aria-live="polite">
    ${toasts.use().map(({ key, content, remove }) => html`
      <div class="toast" key=${key}>
        <${Notice} tone=${content.tone}>${content.message}<//>
        <${Button} small kind="ghost" icon="close" label="Dismiss" onClick=${remove} />
      </div>`)}
  </div>`;
