/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rpc.admin;

import org.jspecify.annotations.NullMarked;
