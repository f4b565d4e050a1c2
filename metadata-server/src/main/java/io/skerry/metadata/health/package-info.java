/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.health;

import org.jspecify.annotations.NullMarked;
