/// The export and import of accounts through mirror links (ADR 0053).
@NullMarked
package io.skerry.metadata.command.access;

import org.jspecify.annotations.NullMarked;
