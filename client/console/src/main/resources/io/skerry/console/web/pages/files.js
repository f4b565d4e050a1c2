import { html } from '../lib/html.js';
import { PageHeader } from '../ui/components.js';

export const FilesPage = () => html`<${PageHeader} title="Files" />`;
