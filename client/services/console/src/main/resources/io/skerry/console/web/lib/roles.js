// Decides what the pages show. The servers enforce the permissions.
import { session } from './api.js';

export const ROLE_TITLES = { admin: 'Administrator', operator: 'Operator', user: 'User' };

export const isAdmin = () => session.get().role === 'admin';

/** Operators see the state of the cluster, but no files, and can change nothing. */
export const isOperator = () => session.get().role === 'operator';

export const seesCluster = () => isAdmin() || isOperator();

/** An operator has files only as a person from the identity provider, who is also an ordinary user. */
export const seesFiles = () => session.get().files;
