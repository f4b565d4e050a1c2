/// The steps that delete a namespace (ADR 0041).
@NullMarked
package io.skerry.metadata.command.deletion;

import org.jspecify.annotations.NullMarked;
