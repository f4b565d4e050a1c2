/// Commands that manage users, user groups, impersonation, join tokens and access tokens in the
/// root group.
@NullMarked
package io.skerry.metadata.command.identity;

import org.jspecify.annotations.NullMarked;
