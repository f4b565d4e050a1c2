package io.skerry.client;

/// The progress of [FileSystem#recall]. Sizes are in bytes.
///
/// @param recalledBytes data that has become local
/// @param remainingBytes data that is still being copied
/// @param damagedBytes data that cannot be recalled, because it has no intact copy
/// @param inaccessible number of files and directories skipped because the caller may not read them
public record TreeRecall(
    long recalledBytes, long remainingBytes, long damagedBytes, long inaccessible) {}
