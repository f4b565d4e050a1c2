/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.command.fs;

import org.jspecify.annotations.NullMarked;
