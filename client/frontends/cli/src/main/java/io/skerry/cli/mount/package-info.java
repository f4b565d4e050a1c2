/// The `mount` and `unmount` commands.
@NullMarked
package io.skerry.cli.mount;

import org.jspecify.annotations.NullMarked;
