import { html } from '../lib/html.js';
import { PageHeader } from '../ui/components.js';

export const SyncPage = () => html`<${PageHeader} title="Sync" />`;
