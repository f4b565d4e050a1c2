/// The `skerry token` commands for join tokens and access tokens.
@NullMarked
package io.skerry.cli.admin.token;

import org.jspecify.annotations.NullMarked;
