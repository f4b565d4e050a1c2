/// Commands that manage users, user groups, impersonation, join tokens, access tokens and sync job
/// records in the root group.
@NullMarked
package io.skerry.metadata.command.identity;

import org.jspecify.annotations.NullMarked;
