/// The `skerry sso` commands.
@NullMarked
package io.skerry.cli.admin.sso;

import org.jspecify.annotations.NullMarked;
