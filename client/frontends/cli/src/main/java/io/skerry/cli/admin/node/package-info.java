/// The `skerry node` commands, which inspect servers and change cluster membership.
@NullMarked
package io.skerry.cli.admin.node;

import org.jspecify.annotations.NullMarked;
