package io.skerry.client;

/// The totals of a directory tree; see [FileSystem#usage].
///
/// @param files number of non-directory entries; each hard link counts
/// @param directories number of directories, including the root
/// @param bytes total file size; a symbolic link counts the length of its target
/// @param blocks sum of [FileStatus#blocks]
/// @param inaccessible number of directories that the caller may not list, whose entries are not
///   counted
public record TreeUsage(long files, long directories, long bytes, long blocks, long inaccessible) {}
