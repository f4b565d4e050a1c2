/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.coordination;

import org.jspecify.annotations.NullMarked;
