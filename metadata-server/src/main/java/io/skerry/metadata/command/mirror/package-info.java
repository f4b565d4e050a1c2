/// Commands on mirror links, and the enforcement of their roles.
@NullMarked
package io.skerry.metadata.command.mirror;

import org.jspecify.annotations.NullMarked;
