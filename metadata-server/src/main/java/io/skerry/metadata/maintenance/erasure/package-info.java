/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.maintenance.erasure;

import org.jspecify.annotations.NullMarked;
