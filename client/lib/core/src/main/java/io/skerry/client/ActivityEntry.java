package io.skerry.client;

import io.skerry.proto.types.ActivityAction;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.Optional;

/// One change to an entry.
///
/// @param time by the server's clock
/// @param path the absolute path at that time
/// @param from the previous path, if the entry was renamed and the caller may see both
/// @param size size in bytes after the change; 0 if the entry was deleted
/// @param undo whether the change reversed an earlier one
public record ActivityEntry(
    Instant time,
    ChangeAuthor author,
    ActivityAction action,
    String path,
    Optional<String> from,
    FileType type,
    long size,
    boolean undo) {}
