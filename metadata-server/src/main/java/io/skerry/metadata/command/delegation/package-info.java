/// Commands that grant, use and end write delegations.
@NullMarked
package io.skerry.metadata.command.delegation;

import org.jspecify.annotations.NullMarked;
