package io.skerry.client.admin;

import static io.skerry.proto.annotation.JsonFormat.TEXT;

import io.skerry.proto.annotation.JsonAs;

/// Usage and limits of a directory tree with a quota.
///
/// @param name the directory's name in its parent; empty if it was removed
/// @param inode the directory's inode ID
/// @param contentBytes logical size of all files, excluding holes and replication
/// @param inodes number of inodes, including the directory itself
/// @param quotaBytes limit on `contentBytes`; 0 if unlimited
/// @param quotaInodes limit on `inodes`; 0 if unlimited
/// @param scanning whether the initial quota scan is still running, so that usage is underreported
public record DirectoryQuotaStatus(
    String name,
    @JsonAs(TEXT) long inode,
    long contentBytes,
    long inodes,
    long quotaBytes,
    long quotaInodes,
    boolean scanning) {}
