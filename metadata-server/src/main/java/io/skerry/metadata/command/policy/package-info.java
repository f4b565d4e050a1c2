/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.command.policy;

import org.jspecify.annotations.NullMarked;
