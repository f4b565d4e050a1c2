package io.skerry.client;

/// The result of [FileSystem#cloneTree].
///
/// @param directory the root of the clone
/// @param files number of regular files
/// @param directories number of directories, including the root
/// @param others number of links and special files
/// @param bytes total size of the cloned files
public record TreeClone(FileStatus directory, int files, int directories, int others, long bytes) {}
