/// DESCRIBE THIS PACKAGE.
@NullMarked
package io.skerry.cli.admin.user;

import org.jspecify.annotations.NullMarked;
