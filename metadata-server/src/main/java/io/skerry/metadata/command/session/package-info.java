/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.metadata.command.session;

import org.jspecify.annotations.NullMarked;
