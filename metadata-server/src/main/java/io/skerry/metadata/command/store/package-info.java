/// Commands that register and remove external stores.
@NullMarked
package io.skerry.metadata.command.store;

import org.jspecify.annotations.NullMarked;
