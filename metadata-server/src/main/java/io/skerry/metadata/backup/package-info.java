/// The backup format, the tasks that take backups, and the row transformations applied on restore.
/// A backup stores all rows of all metadata groups as encrypted parts, which reuse the log entry
/// encoding. This package has no gRPC dependency and no persistent state. Start with {@link
/// io.skerry.metadata.backup.BackupScan} for the format, {@link
/// io.skerry.metadata.backup.StoreBackupRunner} for complete backups and {@link
/// io.skerry.metadata.backup.RestoredRows} for restore.
@NullMarked
package io.skerry.metadata.backup;

import org.jspecify.annotations.NullMarked;
