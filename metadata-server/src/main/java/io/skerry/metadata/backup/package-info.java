/// The metadata backup format and the row transformations applied on restore. A backup stores all
/// rows of all metadata groups as encrypted parts, which reuse the log entry encoding. This package
/// has no gRPC dependency and no persistent state. Start with {@link
/// io.skerry.metadata.backup.BackupScan} for backup and {@link
/// io.skerry.metadata.backup.RestoredRows} for restore.
@NullMarked
package io.skerry.metadata.backup;

import org.jspecify.annotations.NullMarked;
