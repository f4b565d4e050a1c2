/// The `snapshot` commands.
@NullMarked
package io.skerry.cli.snapshot;

import org.jspecify.annotations.NullMarked;
