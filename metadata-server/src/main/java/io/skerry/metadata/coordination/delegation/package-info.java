/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.coordination.delegation;

import org.jspecify.annotations.NullMarked;
