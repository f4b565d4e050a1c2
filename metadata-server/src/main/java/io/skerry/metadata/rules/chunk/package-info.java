/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rules.chunk;

import org.jspecify.annotations.NullMarked;
