package io.skerry.sync.internal.engine.pair;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.Direction;
import io.skerry.sync.internal.endpoint.TreePath;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The settings of a sync pair. They may differ from run to run.
///
/// @param direction which changes are propagated
/// @param conflicts the policy for each path
/// @param subtrees relative paths to synchronize; empty for everything
/// @param ignoreFile name of the files, in any directory, with `gitignore(5)` patterns; empty for
///   none
/// @param bytesPerSecond limit on file content in both directions together; 0 for none
/// @param localName labels conflict copies of local versions
/// @param remoteName labels conflict copies of remote versions
/// @param concurrent false to do all work on the calling thread, in a deterministic order
/// @param disk empty if programs such as Git cannot use the local side
public record SyncOptions(
    Direction direction,
    Function<String, ConflictPolicy> conflicts,
    List<String> subtrees,
    String ignoreFile,
    long bytesPerSecond,
    String localName,
    String remoteName,
    boolean concurrent,
    Optional<Disk> disk) {
  /// The location of the local side, and the user who works in it.
  public record Disk(Path root, ProcessEnvironment user) {}

  /// @throws IllegalArgumentException if a subtree is not a normalized relative path, or the limit
  ///   is negative
  public SyncOptions {
    subtrees = List.copyOf(subtrees);
    for (String subtree : subtrees) {
      if (!TreePath.isValid(subtree)) {
        throw new IllegalArgumentException("'" + subtree + "' is not a path inside the folder");
      }
    }
    if (bytesPerSecond < 0) {
      throw new IllegalArgumentException("the bandwidth limit must not be negative");
    }
  }

  /// Returns the settings for an unrestricted two-way sync that keeps both versions in a conflict.
  public static SyncOptions defaults(String localName) {
    return new SyncOptions(
        Direction.BOTH,
        path -> ConflictPolicy.KEEP_BOTH,
        List.of(),
        ".skerryignore",
        0,
        localName,
        "cluster",
        true,
        Optional.empty());
  }

  /// Returns a copy with another direction.
  public SyncOptions withDirection(Direction value) {
    return new SyncOptions(
        value,
        conflicts,
        subtrees,
        ignoreFile,
        bytesPerSecond,
        localName,
        remoteName,
        concurrent,
        disk);
  }

  /// Returns a copy with other conflict policies.
  public SyncOptions withConflicts(Function<String, ConflictPolicy> value) {
    return new SyncOptions(
        direction,
        value,
        subtrees,
        ignoreFile,
        bytesPerSecond,
        localName,
        remoteName,
        concurrent,
        disk);
  }

  /// Returns a copy with another selection.
  public SyncOptions withSubtrees(List<String> value) {
    return new SyncOptions(
        direction,
        conflicts,
        value,
        ignoreFile,
        bytesPerSecond,
        localName,
        remoteName,
        concurrent,
        disk);
  }

  /// Returns a copy with another bandwidth limit.
  public SyncOptions withBytesPerSecond(long value) {
    return new SyncOptions(
        direction, conflicts, subtrees, ignoreFile, value, localName, remoteName, concurrent, disk);
  }

  /// Returns a copy with concurrency enabled or disabled.
  public SyncOptions withConcurrent(boolean value) {
    return new SyncOptions(
        direction,
        conflicts,
        subtrees,
        ignoreFile,
        bytesPerSecond,
        localName,
        remoteName,
        value,
        disk);
  }

  /// Returns a copy for a local side that is a directory on a disk.
  public SyncOptions withDisk(Path root, ProcessEnvironment user) {
    return new SyncOptions(
        direction,
        conflicts,
        subtrees,
        ignoreFile,
        bytesPerSecond,
        localName,
        remoteName,
        concurrent,
        Optional.of(new Disk(root, user)));
  }
}
