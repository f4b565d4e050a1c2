/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rules.lock;

import org.jspecify.annotations.NullMarked;
