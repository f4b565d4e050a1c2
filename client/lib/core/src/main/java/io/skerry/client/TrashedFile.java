package io.skerry.client;

import static io.skerry.proto.annotation.JsonFormat.TEXT;

import io.skerry.proto.annotation.JsonAs;
import java.time.Instant;

/// A deleted file or directory tree in the [Trash].
///
/// @param namespace name of its namespace
/// @param id entry ID within that namespace's trash
/// @param path its original path, adjusted for later moves of the parent directory
/// @param status its attributes at deletion, without the path
/// @param removedAt time of deletion
/// @param removedBy the user that deleted it
/// @param parent inode ID of the original parent directory
/// @param parentExists whether that directory still exists, so that the entry can be restored to
///   `path`
public record TrashedFile(
    String namespace,
    @JsonAs(TEXT) long id,
    String path,
    FileStatus status,
    Instant removedAt,
    String removedBy,
    @JsonAs(TEXT) long parent,
    boolean parentExists) {}
