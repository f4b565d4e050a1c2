/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.rules.permission;

import org.jspecify.annotations.NullMarked;
