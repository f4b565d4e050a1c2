import { html } from '../lib/html.js';
import { PageHeader } from '../ui/components.js';

export const OverviewPage = () => html`<${PageHeader} title="Overview" />`;
