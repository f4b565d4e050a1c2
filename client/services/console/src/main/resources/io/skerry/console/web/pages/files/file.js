import { useLayoutEffect } from 'preact/hooks';
import { bytes, dateTime, plural } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { Button, Card, Empty, Properties } from '../../ui/components.js';
import { Icon } from '../../ui/icons.js';
import { downloadFile } from './controls.js';
import { link, parentOf } from './paths.js';
import { Preview } from './preview.js';
import { share } from './sharing.js';
import { onUploaded, ReplaceButton } from './uploads.js';

function permissions({ mode, hasAcl, isPrivate }) {
  const bits = parseInt(mode, 8);
  const letters = [...'rwxrwxrwx'].map((letter, index) => (bits & (0o400 >> index) ? letter : '-')).join('');
  return html`<code>${letters} (${mode.padStart(4, '0')})</code>${hasAcl && ' with an ACL'}${isPrivate && ', private'}`;
}

export function FileView({ entry, place: { path, snapshot }, can, reload }) {
  useLayoutEffect(() => onUploaded(parentOf(path), reload), [path]);
  const regular = entry.type === 'regular';
  const details = [
    ['Size', html`<span title=${plural(entry.size, 'byte')}>${bytes(entry.size)}</span>`],
    ['Modified', dateTime(entry.mtime)],
    ['Owner', entry.owner],
    ['Group', entry.group],
    ['Permissions', permissions(entry)],
    ['Version', html`<code>${entry.versionId}</code>`],
  ];
  const actions = html`
    ${!snapshot && html`
      <a class="button small" href=${link(path, { view: 'history' })}><${Icon} name="clock" />Version history</a>
      ${can.manage && html`
        <a class="button small" href=${link(path, { view: 'diagnosis' })}><${Icon} name="info" />Diagnose</a>`}
      ${can.write && html`<${ReplaceButton} path=${path} />`}
      <${Button} small icon="users" onClick=${() => share(entry)}>Share<//>`}
    <${Button} small kind="primary" icon="download" onClick=${() => downloadFile(path)}>Download<//>`;
  return html`
    <div class="file-panes">
      <${Card} flush title="Preview" actions=${regular && actions}>
        ${regular
          ? html`<${Preview} key=${entry.versionId} path=${path} />`
          : html`<${Empty} icon="file" title="No preview">A special file can be opened only through a mount.<//>`}
      <//>
      <${Card} title="Details"><${Properties} items=${details} /><//>
    </div>`;
}
