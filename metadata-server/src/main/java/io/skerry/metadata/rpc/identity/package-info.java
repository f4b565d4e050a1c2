/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rpc.identity;

import org.jspecify.annotations.NullMarked;
