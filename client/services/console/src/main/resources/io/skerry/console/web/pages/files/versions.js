import { post } from '../../lib/api.js';
import { bytes, dateTime } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { useQuery } from '../../lib/query.js';
import { Async, Badge, Button, Card, Notice } from '../../ui/components.js';
import { confirm, toast } from '../../ui/dialogs.js';
import { downloadFile, ParamSelect, RowAction } from './controls.js';
import { Name } from './names.js';
import { link } from './paths.js';
import { isMedia, Preview } from './preview.js';
import { Diff } from './text.js';

const NO_BASE = 'none';

function restore(path, { id, author, time }, query) {
  const { enabled, versions: [newest] } = query.data;
  const fate = enabled ? 'The current content stays in the history.' : 'The current content will be lost.';
  confirm({
    title: `Restore version ${id}?`,
    message: html`
      <p><strong><${Name} text=${path} /></strong> will contain what ${author} saved on ${dateTime(time)}.</p>
      ${newest.current && html`<p>${fate}</p>`}`,
    action: 'Restore',
    danger: !enabled,
    async onConfirm() {
      await post('/api/versions/restore', { path, id });
      toast(`Restored version ${id}`);
      query.reload();
    },
  });
}

function VersionItem({ path, version, selected, onRestore }) {
  const { id, time, author, size, current } = version;
  return html`
    <li>
      <a href=${link(path, { view: 'history', version: id })} aria-current=${selected}>
        ${dateTime(time)}<span class="muted small">${id} · ${author} · ${bytes(size)}</span>
      </a>
      ${current
        ? html`<${Badge} tone="ok">Current<//>`
        : onRestore && html`<${Button} small label="Restore version ${id}" onClick=${onRestore}>Restore<//>`}
      <${RowAction} icon="download" verb="Download version" name=${id} onClick=${() => downloadFile(path, id)} />
    </li>`;
}

/** Shows the version `params.version`, by default the newest, compared with `params.base` or its predecessor. */
export function History({ place: { path }, params, can }) {
  const query = useQuery('/api/versions', { path });
  if (!query.data) return html`<${Card} flush><${Async} query=${query} /><//>`;
  const { enabled, versions } = query.data;
  const selected = params.version ?? versions[0].id;
  const previous = versions[versions.findIndex(({ id }) => id === selected) + 1]?.id;
  const base = params.base ?? (previous && !isMedia(path) ? previous : NO_BASE);
  const bases = versions
    .filter(({ id }) => id !== selected)
    .map(({ id, current, time }) => [id, `Changes from ${id} (${current ? 'current' : dateTime(time)})`]);
  const chooser = html`
    <${ParamSelect} label="Compare with" name="base" params=${{ ...params, base }}
      options=${[[NO_BASE, 'Full content'], ...bases]} />`;
  return html`
    ${!enabled && html`<${Notice}>This namespace keeps no file versions. An administrator can enable them.<//>`}
    ${!versions[0].current && html`<${Notice}>This file was deleted or renamed. Restore a version to recreate it.<//>`}
    <div class="file-panes">
      <${Card} flush title="Version ${selected}" actions=${bases.length > 0 && chooser}>
        <${base === NO_BASE ? Preview : Diff} path=${path} version=${selected} oldVersion=${base} />
      <//>
      <${Card} flush title="Version history">
        <ul class="versions">
          ${versions.map((version) => html`
            <${VersionItem} key=${version.id} path=${path} version=${version} selected=${version.id === selected}
              onRestore=${can.write && (() => restore(path, version, query))} />`)}
        </ul>
      <//>
    </div>`;
}
