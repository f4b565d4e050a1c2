/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rpc.audit;

import org.jspecify.annotations.NullMarked;
