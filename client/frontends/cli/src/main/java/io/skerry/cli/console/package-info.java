/// The `console` command.
@NullMarked
package io.skerry.cli.console;

import org.jspecify.annotations.NullMarked;
