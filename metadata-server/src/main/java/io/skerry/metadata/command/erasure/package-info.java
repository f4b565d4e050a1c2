/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.command.erasure;

import org.jspecify.annotations.NullMarked;
