/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rules.feed;

import org.jspecify.annotations.NullMarked;
