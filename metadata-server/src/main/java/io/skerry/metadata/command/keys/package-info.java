/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.command.keys;

import org.jspecify.annotations.NullMarked;
