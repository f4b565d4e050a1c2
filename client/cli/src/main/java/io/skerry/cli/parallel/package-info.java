/// Several calls at a time, for commands that would otherwise wait for one round trip after the
/// other.
@NullMarked
package io.skerry.cli.parallel;

import org.jspecify.annotations.NullMarked;
