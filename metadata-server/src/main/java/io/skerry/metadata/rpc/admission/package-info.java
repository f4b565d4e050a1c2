/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rpc.admission;

import org.jspecify.annotations.NullMarked;
