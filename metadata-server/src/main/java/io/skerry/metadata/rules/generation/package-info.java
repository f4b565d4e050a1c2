/// Read-only views of the state as it was at a snapshot or file version.
@NullMarked
package io.skerry.metadata.rules.generation;

import org.jspecify.annotations.NullMarked;
