/// Backups of the metadata: all rows of all groups as sealed parts, and what becomes of them when a
/// cluster is restored. Parts are log entries, so that there is one way in which rows leave a
/// server. Knows no gRPC and keeps nothing. Start with {@link io.skerry.metadata.backup.BackupScan}
/// for the way out and {@link io.skerry.metadata.backup.RestoredRows} for the way back.
@NullMarked
package io.skerry.metadata.backup;

import org.jspecify.annotations.NullMarked;
