/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.fuse.prefetch;

import org.jspecify.annotations.NullMarked;
