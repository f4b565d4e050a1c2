/// Copies files and snapshots in rounds, and keeps the recovery points.
@NullMarked
package io.skerry.mirror.rounds;

import org.jspecify.annotations.NullMarked;
