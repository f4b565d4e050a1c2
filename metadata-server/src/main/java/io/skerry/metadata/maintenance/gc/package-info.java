/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.maintenance.gc;

import org.jspecify.annotations.NullMarked;
