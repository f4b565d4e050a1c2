/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.group;

import org.jspecify.annotations.NullMarked;
