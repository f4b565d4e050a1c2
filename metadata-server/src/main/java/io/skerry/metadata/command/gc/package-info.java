/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.command.gc;

import org.jspecify.annotations.NullMarked;
