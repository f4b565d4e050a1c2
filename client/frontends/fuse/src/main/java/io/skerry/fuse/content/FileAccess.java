package io.skerry.fuse.content;

import io.skerry.client.FileSystem;

/// One user's access to an open file.
///
/// @param files the file system view of that user
/// @param path inode path that survives rename and unlink while the file is open; valid only with
///   `files`
public record FileAccess(FileSystem files, String path) {}
