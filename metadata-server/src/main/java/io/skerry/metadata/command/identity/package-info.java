/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.command.identity;

import org.jspecify.annotations.NullMarked;
