/// Commands that open and end client sessions and allocate chunks to them.
@NullMarked
package io.skerry.metadata.command.session;

import org.jspecify.annotations.NullMarked;
