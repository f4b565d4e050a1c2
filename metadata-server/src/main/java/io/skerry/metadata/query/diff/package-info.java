/// Compares snapshots with each other and with the live tree.
@NullMarked
package io.skerry.metadata.query.diff;

import org.jspecify.annotations.NullMarked;
