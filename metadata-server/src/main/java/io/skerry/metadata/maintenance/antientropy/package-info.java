/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.maintenance.antientropy;

import org.jspecify.annotations.NullMarked;
