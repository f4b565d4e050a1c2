/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rpc.fs;

import org.jspecify.annotations.NullMarked;
