/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.fuse.ops;

import org.jspecify.annotations.NullMarked;
