/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.cli.admin.node;

import org.jspecify.annotations.NullMarked;
