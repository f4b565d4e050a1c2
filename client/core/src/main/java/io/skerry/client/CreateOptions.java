package io.skerry.client;

import java.time.Instant;
import java.util.Optional;

/// Options for opening a file for writing. Immutable; start from [#defaults].
///
/// @param mode permission bits of a new file; an existing file keeps its own
/// @param ifExists how to treat an existing file
/// @param mtime modification time to set on commit; empty for the commit time
/// @param waitForAllReplicas whether a commit waits for every replica, instead of the write quorum
///   plus a short grace period. A node that stays unresponsive is still skipped.
/// @param mustExist whether to fail with NOT_FOUND instead of creating the file
/// @param umask bits to clear from `mode`, unless the directory has a default ACL
/// @param expected the inode and version that the file must still have at the first commit
/// @param links whether to follow a symbolic link in the last path component
/// @param failIfRemoved see [#failingIfRemoved]
public record CreateOptions(
    int mode,
    IfExists ifExists,
    Optional<Instant> mtime,
    boolean waitForAllReplicas,
    boolean mustExist,
    int umask,
    Optional<FileStatus> expected,
    LinkPolicy links,
    boolean failIfRemoved) {
  private static final int DEFAULT_MODE = 0644;

  /// How to treat an existing file, and when a new file becomes visible.
  public enum IfExists {
    /// Fail with ALREADY_EXISTS on open.
    FAIL,
    /// Fail with ALREADY_EXISTS on the first sync or close; until then the new file is invisible.
    /// This halves the metadata work and suits small files and files that must appear complete.
    FAIL_AT_COMMIT,
    /// Replace the data atomically on sync or close.
    REPLACE,
    /// Keep the existing data except where it is overwritten.
    UPDATE,
    /// Append. Each sync or close atomically adds its bytes after those that other writers have
    /// committed.
    APPEND
  }

  /// Returns options that create a file with mode 0644 and fail if it exists.
  public static CreateOptions defaults() {
    return new CreateOptions(
        DEFAULT_MODE,
        IfExists.FAIL,
        Optional.empty(),
        false,
        false,
        0,
        Optional.empty(),
        LinkPolicy.FOLLOW,
        false);
  }

  /// Returns options with these permission bits for a new file.
  public CreateOptions withMode(int value) {
    return new CreateOptions(
        value,
        ifExists,
        mtime,
        waitForAllReplicas,
        mustExist,
        umask,
        expected,
        links,
        failIfRemoved);
  }

  /// Returns options with this umask for a new file.
  public CreateOptions withUmask(int value) {
    return new CreateOptions(
        mode,
        ifExists,
        mtime,
        waitForAllReplicas,
        mustExist,
        value,
        expected,
        links,
        failIfRemoved);
  }

  /// Returns options that replace the data of an existing file or create a new one. The first
  /// commit replaces the old data atomically; a writer commits on its own after 2,000 extents.
  public CreateOptions overwriting() {
    return with(IfExists.REPLACE);
  }

  /// Returns options that replace the data only if it is unchanged since `status` was read.
  /// Otherwise the open or the first commit fails with VERSION_CONFLICT and changes nothing.
  public CreateOptions replacing(FileStatus status) {
    return new CreateOptions(
        mode,
        IfExists.REPLACE,
        mtime,
        waitForAllReplicas,
        true,
        umask,
        Optional.of(status),
        links,
        failIfRemoved);
  }

  /// Returns options that append to an existing file or create a new one.
  public CreateOptions appending() {
    return with(IfExists.APPEND);
  }

  /// Returns options that update an existing file in place or create a new one.
  public CreateOptions updating() {
    return with(IfExists.UPDATE);
  }

  /// Returns options that fail with NOT_FOUND if the file does not exist.
  public CreateOptions withoutCreating() {
    return new CreateOptions(
        mode, ifExists, mtime, waitForAllReplicas, true, umask, expected, links, failIfRemoved);
  }

  /// Returns options that fail with SYMBOLIC_LINK_LOOP if the path is a symbolic link, like
  /// `O_NOFOLLOW`.
  public CreateOptions withoutFollowing() {
    return new CreateOptions(
        mode,
        ifExists,
        mtime,
        waitForAllReplicas,
        mustExist,
        umask,
        expected,
        LinkPolicy.NO_FOLLOW,
        failIfRemoved);
  }

  /// Returns options under which a commit fails with STALE if the file or an ancestor was removed.
  /// By default, writes to an unlinked file succeed, as POSIX requires.
  public CreateOptions failingIfRemoved() {
    return new CreateOptions(
        mode, ifExists, mtime, waitForAllReplicas, mustExist, umask, expected, links, true);
  }

  /// Returns options that make the file visible only with its first commit; see
  /// [IfExists#FAIL_AT_COMMIT].
  public CreateOptions creatingOnCommit() {
    return with(IfExists.FAIL_AT_COMMIT);
  }

  private CreateOptions with(IfExists value) {
    return new CreateOptions(
        mode, value, mtime, waitForAllReplicas, mustExist, umask, expected, links, failIfRemoved);
  }

  /// Returns whether these options accept an existing file.
  public boolean mayExist() {
    return switch (ifExists) {
      case REPLACE, UPDATE, APPEND -> true;
      case FAIL, FAIL_AT_COMMIT -> false;
    };
  }

  /// Returns options that set this modification time on commit.
  public CreateOptions withMtime(Instant value) {
    return new CreateOptions(
        mode,
        ifExists,
        Optional.of(value),
        waitForAllReplicas,
        mustExist,
        umask,
        expected,
        links,
        failIfRemoved);
  }

  /// Returns options under which a commit waits for all responsive replicas.
  public CreateOptions waitingForAllReplicas() {
    return new CreateOptions(
        mode, ifExists, mtime, true, mustExist, umask, expected, links, failIfRemoved);
  }
}
