package io.skerry.sync;

/// Local changes that have not been sent: the number of entries, and their size in bytes.
public record Backlog(long files, long bytes) {}
