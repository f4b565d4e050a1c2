/// The `sync` command and its subcommands.
@NullMarked
package io.skerry.cli.sync;

import org.jspecify.annotations.NullMarked;
