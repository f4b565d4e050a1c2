/// Garbage collection on group leaders: purges deleted inodes, expires trash and backups, and trims
/// change feeds.
@NullMarked
package io.skerry.metadata.maintenance.gc;

import org.jspecify.annotations.NullMarked;
