/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rules.path;

import org.jspecify.annotations.NullMarked;
