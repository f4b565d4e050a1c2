/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.maintenance.rekey;

import org.jspecify.annotations.NullMarked;
