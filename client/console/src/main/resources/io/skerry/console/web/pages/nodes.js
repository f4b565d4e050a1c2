import { html } from '../lib/html.js';
import { PageHeader } from '../ui/components.js';

export const NodesPage = () => html`<${PageHeader} title="Nodes" />`;
