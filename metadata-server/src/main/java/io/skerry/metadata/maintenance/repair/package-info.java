/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.maintenance.repair;

import org.jspecify.annotations.NullMarked;
