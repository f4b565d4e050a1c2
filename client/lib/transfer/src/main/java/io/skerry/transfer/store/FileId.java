package io.skerry.transfer.store;

/// The identity of a file within a store. Hard links to one file have equal IDs.
///
/// @param volume the local device or the namespace
/// @param inode the inode number within the volume
public record FileId(String volume, long inode) {}
