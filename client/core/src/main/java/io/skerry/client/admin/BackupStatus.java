package io.skerry.client.admin;

import java.time.Instant;

/// A metadata backup for which storage nodes retain deleted data.
///
/// @param id the backup ID
/// @param created creation time
/// @param expires end of the retention period
/// @param createdBy the user that created it
/// @param complete whether it was downloaded completely
public record BackupStatus(
    long id, Instant created, Instant expires, String createdBy, boolean complete) {}
