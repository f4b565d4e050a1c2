/// Commands that manage snapshots, with their naming rules, limits, locks and schedules.
@NullMarked
package io.skerry.metadata.command.snapshot;

import org.jspecify.annotations.NullMarked;
