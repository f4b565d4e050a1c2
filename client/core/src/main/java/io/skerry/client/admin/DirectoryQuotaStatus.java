package io.skerry.client.admin;

/// What a directory with a quota has with all below it, and what it may have.
///
/// @param name of the directory in the one above; empty once it is removed
/// @param inode of the directory
/// @param contentBytes of all files, each byte counted once, holes not
/// @param inodes files, directories and other things, the directory itself among them
/// @param quotaBytes 0: no limit
/// @param quotaInodes 0: no limit
/// @param counting whether what was there before is still being counted: the sums are too small
public record DirectoryQuotaStatus(
    String name,
    long inode,
    long contentBytes,
    long inodes,
    long quotaBytes,
    long quotaInodes,
    boolean counting) {}
