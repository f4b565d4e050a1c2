/// Authorization rules: caller identity, POSIX modes and ACLs, and namespace roles.
@NullMarked
package io.skerry.metadata.rules.permission;

import org.jspecify.annotations.NullMarked;
