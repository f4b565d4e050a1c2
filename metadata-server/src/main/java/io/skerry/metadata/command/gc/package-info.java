/// Bounded background steps: purging deleted inodes, expiring trash, trimming the change feed and
/// scanning new quotas.
@NullMarked
package io.skerry.metadata.command.gc;

import org.jspecify.annotations.NullMarked;
