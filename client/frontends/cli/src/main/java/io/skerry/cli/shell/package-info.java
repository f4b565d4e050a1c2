/// Infrastructure shared by all commands: global options, output formatting, errors and exit codes.
/// Start with [io.skerry.cli.shell.CommandContext].
@NullMarked
package io.skerry.cli.shell;

import org.jspecify.annotations.NullMarked;
