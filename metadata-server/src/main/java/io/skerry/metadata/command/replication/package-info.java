/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.command.replication;

import org.jspecify.annotations.NullMarked;
