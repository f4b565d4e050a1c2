/// The `skerry user` and `skerry group` commands.
@NullMarked
package io.skerry.cli.admin.user;

import org.jspecify.annotations.NullMarked;
