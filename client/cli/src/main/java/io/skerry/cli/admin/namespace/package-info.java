/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.cli.admin.namespace;

import org.jspecify.annotations.NullMarked;
