package io.skerry.client.admin;

import java.time.Instant;

/// A backup of the metadata for which storage nodes keep what is deleted after it.
///
/// @param expires when that ends
/// @param by who took it
/// @param complete whether all of it was read
public record BackupStatus(long id, Instant taken, Instant expires, String by, boolean complete) {}
