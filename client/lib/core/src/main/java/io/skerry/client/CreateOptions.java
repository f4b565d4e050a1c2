package io.skerry.client;

import static io.skerry.proto.annotation.JsonFormat.OCTAL;

import io.skerry.proto.annotation.JsonAs;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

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
    @JsonAs(OCTAL) int mode,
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
    /// Leave it alone, because the new file gets no name; see [CreateOptions#unnamed].
    IGNORE,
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
    return with(it -> it.mode = value);
  }

  /// Returns options with this umask for a new file.
  public CreateOptions withUmask(int value) {
    return with(it -> it.umask = value);
  }

  /// Returns options that replace the data of an existing file or create a new one. The first
  /// commit replaces the old data atomically; a writer commits on its own after 2,000 extents.
  public CreateOptions overwriting() {
    return with(it -> it.ifExists = IfExists.REPLACE);
  }

  /// Returns options that replace the data only if it is unchanged since `status` was read.
  /// Otherwise the open or the first commit fails with VERSION_CONFLICT and changes nothing.
  public CreateOptions replacing(FileStatus status) {
    return with(it -> {
      it.ifExists = IfExists.REPLACE;
      it.mustExist = true;
      it.expected = Optional.of(status);
    });
  }

  /// Returns options that append to an existing file or create a new one.
  public CreateOptions appending() {
    return with(it -> it.ifExists = IfExists.APPEND);
  }

  /// Returns options that update an existing file in place or create a new one.
  public CreateOptions updating() {
    return with(it -> it.ifExists = IfExists.UPDATE);
  }

  /// Returns options that fail with NOT_FOUND if the file does not exist.
  public CreateOptions withoutCreating() {
    return with(it -> it.mustExist = true);
  }

  /// Returns options that fail with SYMBOLIC_LINK_LOOP if the path is a symbolic link, like
  /// `O_NOFOLLOW`.
  public CreateOptions withoutFollowing() {
    return with(it -> it.links = LinkPolicy.NO_FOLLOW);
  }

  /// Returns options under which a commit fails with STALE if the file or an ancestor was removed.
  /// By default, writes to an unlinked file succeed, as POSIX requires.
  public CreateOptions failingIfRemoved() {
    return with(it -> it.failIfRemoved = true);
  }

  /// Returns options that make the file visible only with its first commit; see
  /// [IfExists#FAIL_AT_COMMIT].
  public CreateOptions creatingOnCommit() {
    return with(it -> it.ifExists = IfExists.FAIL_AT_COMMIT);
  }

  /// Returns options that create a file without a name in the path's directory, like `O_TMPFILE`.
  /// The file counts toward quotas, and is deleted after it is closed or its client has failed. To
  /// keep it, sync it and pass [FileEditor#inodePath] to [FileSystem#createLink].
  public CreateOptions unnamed() {
    return with(it -> it.ifExists = IfExists.IGNORE);
  }

  /// Returns whether these options accept an existing file.
  public boolean mayExist() {
    return switch (ifExists) {
      case REPLACE, UPDATE, APPEND -> true;
      case FAIL, FAIL_AT_COMMIT, IGNORE -> false;
    };
  }

  /// Returns options that set this modification time on commit.
  public CreateOptions withMtime(Instant value) {
    return with(it -> it.mtime = Optional.of(value));
  }

  /// Returns options under which a commit waits for all responsive replicas.
  public CreateOptions waitingForAllReplicas() {
    return with(it -> it.waitForAllReplicas = true);
  }

  private CreateOptions with(Consumer<Draft> change) {
    Draft it = new Draft();
    change.accept(it);
    return new CreateOptions(
        it.mode,
        it.ifExists,
        it.mtime,
        it.waitForAllReplicas,
        it.mustExist,
        it.umask,
        it.expected,
        it.links,
        it.failIfRemoved);
  }

  /// A mutable copy for the `with` methods.
  private final class Draft {
    private int mode = mode();
    private IfExists ifExists = ifExists();
    private Optional<Instant> mtime = mtime();
    private boolean waitForAllReplicas = waitForAllReplicas();
    private boolean mustExist = mustExist();
    private int umask = umask();
    private Optional<FileStatus> expected = expected();
    private LinkPolicy links = links();
    private boolean failIfRemoved = failIfRemoved();
  }
}
