/// Commands that rotate, rewrap and erase encryption keys.
@NullMarked
package io.skerry.metadata.command.keys;

import org.jspecify.annotations.NullMarked;
