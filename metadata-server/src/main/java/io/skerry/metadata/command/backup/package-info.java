/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.command.backup;

import org.jspecify.annotations.NullMarked;
