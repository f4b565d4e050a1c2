package io.skerry.sync;

import java.util.List;

/// The number and size in bytes of the compared files, and the paths that differ.
public record Verification(long files, long bytes, List<Problem> differences) {}
