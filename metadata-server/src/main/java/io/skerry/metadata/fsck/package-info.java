/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.fsck;

import org.jspecify.annotations.NullMarked;
