/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rpc.auth;

import org.jspecify.annotations.NullMarked;
