import { html } from '../lib/html.js';
import { PageHeader } from '../ui/components.js';

export const UsersPage = () => html`<${PageHeader} title="Users" />`;
