/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.cli.admin.backup;

import org.jspecify.annotations.NullMarked;
