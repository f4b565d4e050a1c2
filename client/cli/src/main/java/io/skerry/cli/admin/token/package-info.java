/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.cli.admin.token;

import org.jspecify.annotations.NullMarked;
