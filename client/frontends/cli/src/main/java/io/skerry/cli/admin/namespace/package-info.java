/// The `skerry namespace` commands and the table of namespace settings.
@NullMarked
package io.skerry.cli.admin.namespace;

import org.jspecify.annotations.NullMarked;
