import { html } from '../lib/html.js';
import { PageHeader } from '../ui/components.js';

export const NamespacesPage = () => html`<${PageHeader} title="Namespaces" />`;
