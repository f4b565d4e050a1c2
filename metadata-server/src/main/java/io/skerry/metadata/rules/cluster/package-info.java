/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rules.cluster;

import org.jspecify.annotations.NullMarked;
