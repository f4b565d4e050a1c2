/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.security;

import org.jspecify.annotations.NullMarked;
