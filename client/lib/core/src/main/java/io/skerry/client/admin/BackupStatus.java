package io.skerry.client.admin;

import java.time.Instant;
import java.util.Optional;

/// A metadata backup for which storage nodes retain deleted data.
///
/// @param id the backup ID
/// @param created creation time
/// @param expires end of the retention period
/// @param createdBy the user that created it
/// @param complete whether it was written completely
/// @param location `SERVER:PATH` of a scheduled backup, which is released when newer ones supersede
///   it; empty for other backups
public record BackupStatus(
    long id,
    Instant created,
    Instant expires,
    String createdBy,
    boolean complete,
    Optional<String> location) {}
