/// Commands for external stores.
@NullMarked
package io.skerry.cli.admin.store;

import org.jspecify.annotations.NullMarked;
