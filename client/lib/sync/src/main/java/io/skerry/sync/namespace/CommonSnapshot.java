package io.skerry.sync.namespace;

/// A snapshot that is equal at the source and the target, with the highest inode number of each.
record CommonSnapshot(
    String name, InodeTree source, long lastSourceInode, InodeTree target, long lastTargetInode) {}
