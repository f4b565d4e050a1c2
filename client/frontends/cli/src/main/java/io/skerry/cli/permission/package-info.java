/// The commands for modes, owners and ACLs.
@NullMarked
package io.skerry.cli.permission;

import org.jspecify.annotations.NullMarked;
