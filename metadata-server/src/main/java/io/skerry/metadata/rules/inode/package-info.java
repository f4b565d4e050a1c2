/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rules.inode;

import org.jspecify.annotations.NullMarked;
