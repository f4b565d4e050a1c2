package io.skerry.client.admin;

import static io.skerry.proto.annotation.JsonFormat.PLAIN;

import io.skerry.proto.annotation.JsonAs;
import java.time.Instant;
import java.util.Optional;

/// A backup for which the cluster retains data.
///
/// @param id the backup ID
/// @param created when it was requested; it contains everything committed before then
/// @param expires end of the retention period; empty if it is kept until released or superseded
/// @param createdBy the user that created it
/// @param complete whether it was written completely
/// @param damaged whether it was later found missing or corrupt in its store; a full verification
///   that finds no damage clears this
/// @param scheduled whether the schedule took it, and releases it when newer ones supersede it
/// @param location `SERVER:PATH` of a scheduled metadata backup; empty for other backups
/// @param store the external store that holds its metadata and file data; empty if it contains only
///   metadata
/// @param remainingBytes for an unfinished backup, the file data that its store lacks; otherwise 0
/// @param problem why an unfinished backup to a store is making no progress
public record BackupStatus(
    @JsonAs(PLAIN) long id,
    Instant created,
    Optional<Instant> expires,
    String createdBy,
    boolean complete,
    boolean damaged,
    boolean scheduled,
    Optional<String> location,
    Optional<String> store,
    long remainingBytes,
    Optional<String> problem) {}
