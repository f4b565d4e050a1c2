/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.leader;

import org.jspecify.annotations.NullMarked;
