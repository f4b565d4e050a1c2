/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rules.quota;

import org.jspecify.annotations.NullMarked;
