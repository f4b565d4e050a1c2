/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rules.extent;

import org.jspecify.annotations.NullMarked;
