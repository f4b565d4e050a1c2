/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rpc.worker;

import org.jspecify.annotations.NullMarked;
