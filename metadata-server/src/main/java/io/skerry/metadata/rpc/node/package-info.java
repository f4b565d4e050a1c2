/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rpc.node;

import org.jspecify.annotations.NullMarked;
