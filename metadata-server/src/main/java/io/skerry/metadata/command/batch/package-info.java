/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.command.batch;

import org.jspecify.annotations.NullMarked;
