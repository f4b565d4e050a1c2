package io.skerry.sync.internal.endpoint;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// A tree that can be synchronized. Thread-safe. Paths are as in [TreePath], names are compared
/// exactly, and symbolic links below the root are never followed, in any component.
///
/// Any call may throw `OfflineException`. Other errors of a call with a path affect only that path;
/// their messages are shown to the user.
public interface Endpoint extends Closeable {
  /// Paths that may have changed. Hints only direct the scan; they are never replayed.
  ///
  /// @param paths each stands for its whole subtree; the root requests a full scan
  /// @param cursor the argument for the next call of [Endpoint#changes], possibly after a restart
  record Hints(Set<String> paths, String cursor) {}

  /// Selects the directories to watch.
  interface WatchFilter {
    /// Returns whether a change of this file may change which directories below its own are
    /// skipped.
    boolean holdsRules(String path);

    /// Returns a test for the directories that need no watch under the present rules.
    Predicate<String> skipped();
  }

  /// Checks that the root is still in place and returns its identity. The identity changes when the
  /// root is replaced or restored from a backup, or copied together with the base.
  ///
  /// @throws IOException if the root is missing or inaccessible
  String identity() throws IOException;

  /// Checks that the files that were synchronized with an earlier root may be copied to the current
  /// one. Both arguments are results of [#identity].
  ///
  /// @throws IOException if the roots are unrelated
  default void checkReplacement(String earlier, String current) throws IOException {}

  /// Returns the current position in the tree's history, or empty if a rollback has undone changes
  /// before `earlier`. A tree that is stored together with the base needs no positions.
  ///
  /// @param earlier the result of an earlier call; the empty string for none
  default Optional<String> position(String earlier) throws IOException {
    return Optional.of("");
  }

  /// Identifies the server process that answered the last call of [#position] or [#changes]; 0 if
  /// that is unknown. A rollback always changes it.
  default long serverRun() {
    return 0;
  }

  /// Returns empty if the tree cannot move to a mirror.
  default Optional<Relocatable> relocatable() {
    return Optional.empty();
  }

  /// Returns whether content is cheap to read and layouts are those of [Chunker].
  boolean isHashing();

  /// Returns whether the tree can hold symbolic links. If not, those of the other side are ignored.
  default boolean storesLinks() {
    return true;
  }

  /// Returns whether programs find an entry under other spellings of its name.
  default boolean ignoresCase() {
    return false;
  }

  /// Returns hints for all changes between `cursor` and this call, including the engine's own. Does
  /// not wait for new changes.
  ///
  /// @param cursor from earlier hints; if it is empty or has expired, the hint is the root
  Hints changes(String cursor) throws IOException;

  /// Starts calling `onChange`, on any thread and until the endpoint is closed, when [#changes] has
  /// something new or the endpoint's availability changes. Works while offline.
  void watch(Runnable onChange);

  /// Like [#watch(Runnable)], but may leave out the hints for skipped directories.
  default void watch(Runnable onChange, WatchFilter filter) {
    watch(onChange);
  }

  /// Returns the ignore rules that are stored outside the tree, where other writers cannot reach.
  default String deviceRules() throws IOException {
    return "";
  }

  /// Returns whether a file is known to be open for writing and to have changed very recently.
  default boolean isBeingWritten(String path) {
    return false;
  }

  /// Returns those of the paths that belong to a database or a disk image that is open for writing,
  /// even if no file has the name at present.
  default Set<String> inOpenDatabases(Collection<String> paths) {
    return Set.of();
  }

  /// Returns an entry below the root; ABSENT also if an ancestor is missing or not a directory.
  Entry stat(String path) throws IOException;

  /// Returns all entries of a directory by name, never a partial listing.
  ///
  /// @throws StaleEntryException if the path is not a directory
  Map<String, Entry> list(String directory) throws IOException;

  /// Returns the names of [#list], which may be cheaper than the entries.
  default Collection<String> names(String directory) throws IOException {
    return list(directory).keySet();
  }

  /// Returns the mode, group and ACLs of an entry or the root, as attributes that [have an
  /// owner][Attributes#hasOwner]. It may be empty if there is no ACL. A cluster accepts the result
  /// for a new entry, which then grants other users no more than this one does.
  default Optional<Attributes> permissions(String path) throws IOException {
    return Optional.empty();
  }

  /// Like [#permissions(String)], for an entry that was observed.
  ///
  /// @throws StaleEntryException if the path now has another inode or [access key][Entry#accessKey]
  default Optional<Attributes> permissions(String path, Entry expected) throws IOException {
    return permissions(path);
  }

  /// Returns whether nobody but the user can have written an entry that was observed.
  default boolean isOwnWork(String path, Entry expected) throws IOException {
    return false;
  }

  /// Returns whether a file's times show that it was moved here, or that its mode was changed,
  /// separately from its last write. A program that saves a file renames its draft at once.
  default boolean wasPlacedAfterWriting(String path) throws IOException {
    return false;
  }

  /// Returns what a [watch][#watch] has seen of the file that was replaced at a path since the last
  /// pass.
  default Predecessor predecessor(String path) {
    return Predecessor.UNKNOWN;
  }

  /// Returns the files that have a share link of their own.
  default Set<String> linkedFiles() throws IOException {
    return Set.of();
  }

  /// Returns whether a share or a share link gives others access to a path.
  default boolean isShared(String path) throws IOException {
    return false;
  }

  /// Returns the permission bits that the user's new files lack by default.
  default int umask() {
    return 022;
  }

  /// Opens a file.
  ///
  /// @throws StaleEntryException unless it has the same version as `expected`
  Source open(String path, Entry expected) throws IOException;

  /// Like [#open], but may open a later version that is no shorter and has the same inode and
  /// permissions, so that a file that never stops growing can be copied. See [Source#newer].
  default Source openLatest(String path, Entry expected) throws IOException {
    return open(path, expected);
  }

  /// Returns up to `length` bytes from the start of a file that [#openLatest] accepts.
  default byte[] readStart(String path, Entry expected, int length) throws IOException {
    try (Source source = openLatest(path, expected);
        InputStream in = source.read(0, Math.min(length, expected.size()))) {
      return in.readNBytes(length);
    }
  }

  /// Returns the command that reverses the latest changes to some files, if the tree records them.
  ///
  /// @param paths not empty; the command covers the device that last changed the first one
  default Optional<String> undoCommand(List<String> paths) throws IOException {
    return Optional.empty();
  }

  /// Prepares to open a few hundred small files, which may save requests. A file's error is
  /// reported when it is opened.
  ///
  /// @param expected the files by path
  default Sources openAll(Map<String, Entry> expected) {
    return this::openLatest;
  }

  /// Returns the content of a small file's replaced version, if the tree keeps a history in which
  /// the user can read it.
  ///
  /// @param version an earlier observation of the file that is now at `path`
  default Optional<byte[]> readEarlier(String path, Entry version) throws IOException {
    return Optional.empty();
  }

  /// Starts or resumes a file of any size that will replace `expected`.
  ///
  /// @param tag identifies the content; data of an earlier sink with this path and tag is kept. If
  ///   it is empty, closing the sink discards its data.
  Sink create(String path, Entry expected, Attributes attributes, String tag) throws IOException;

  /// Allows the endpoint to discard the data of unfinished sinks, except for these paths.
  default void retainUnfinished(Collection<String> paths) throws IOException {}

  /// Applies independent operations in any order.
  ///
  /// @return one outcome per operation, in input order
  List<Outcome> apply(List<Operation> operations);

  /// Makes all completed changes durable, and also the files that have been read. A power failure
  /// before this call may undo a change, but never leaves a name with partial content.
  void flush() throws IOException;

  /// Durably saves content outside the tree, where the user can recover it for a limited time.
  /// Called on the local endpoint for both inputs of a merge.
  void retain(String path, byte[] content) throws IOException;
}
