/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.command.cluster;

import org.jspecify.annotations.NullMarked;
