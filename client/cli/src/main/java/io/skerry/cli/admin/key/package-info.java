/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.cli.admin.key;

import org.jspecify.annotations.NullMarked;
