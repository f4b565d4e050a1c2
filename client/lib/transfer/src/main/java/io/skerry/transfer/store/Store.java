package io.skerry.transfer.store;

import io.skerry.client.EntryAttributes;
import io.skerry.client.TreeClone;
import io.skerry.transfer.repository.Download;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// A file system that transfers read from or write to. Thread-safe. Paths are absolute. Attributes
/// passed to a store identify accounts by decimal ID.
public interface Store {
  /// Looks up an entry without following a final symbolic link; empty if there is none.
  Optional<Entry> find(Location location) throws IOException;

  /// Looks up an entry, following symbolic links; empty if there is none or a link dangles.
  Optional<Entry> resolve(String path) throws IOException;

  /// Returns the number of entries worth passing to a method that takes a list.
  int batchSize();

  /// Prepares to open regular files of this store. The caller must close the results.
  ///
  /// @return one result for each file, in order
  default List<Content.Opening> openAll(List<Entry> files) {
    return files.stream().<Content.Opening>map(file -> file::open).toList();
  }

  /// Creates entries in existing directories. Each succeeds or fails on its own.
  ///
  /// @param losses told about attributes that the store cannot hold
  /// @return for each creation, in order, the new entry or the failure
  List<Entry.Lookup> createAll(List<Creation> creations, Losses losses);

  /// New attributes for an entry of this store.
  record Update(Entry entry, EntryAttributes attributes) {}

  /// Sets attributes, and reports each failure to `losses`.
  void updateAll(List<Update> updates, Losses losses);

  /// Starts a file of any size. The caller must close the result.
  ///
  /// @param tag identifies the intended content; empty if the file need not be resumable
  /// @param resume whether to continue an unfinished file with the same target and tag
  PendingFile begin(Location target, String tag, boolean resume) throws IOException;

  /// Clones a tree of this store in one step, with all attributes except owners.
  ///
  /// @return empty if the caller must copy the entries one by one instead
  default Optional<TreeClone> cloneTree(Entry source, Location target) throws IOException {
    return Optional.empty();
  }

  /// Returns whether an entry of this store is Skerry's own, and is therefore left out of copies.
  default boolean withholds(Entry source) {
    return false;
  }

  /// Returns whether an entry is copied to `target`, or else skipped with a warning.
  ///
  /// @throws IOException if the attempt is an error
  default boolean admits(Location target, boolean directory) throws IOException {
    return true;
  }

  /// Announces that an entry will be passed to [#screen], like its siblings.
  default void expect(Location target) {}

  /// Refuses an entry with which another user could run commands as this store's user.
  ///
  /// @throws IOException if the entry must not be stored
  default void screen(Location target, Download entry) throws IOException {}

  /// Refuses to copy an entry within this store if that would make another user's commands the
  /// caller's own.
  ///
  /// @throws IOException if the entry must not be copied
  default void screenCopy(Entry source, Location target) throws IOException {}

  /// Returns whether [#screenCopy] is known to accept a whole tree.
  default boolean admitsClone(Entry source, Location target) throws IOException {
    return true;
  }

  /// Returns whether nobody but the caller can have written an entry of this store.
  default boolean isOwnWork(Entry entry) throws IOException {
    return true;
  }

  /// Returns the mode and default ACL of a directory, if copies in it inherit that ACL.
  default Optional<EntryAttributes> inheritance(String directory) throws IOException {
    return Optional.empty();
  }

  /// Returns whether the store shares entries by location, so that an owner-only mode alone
  /// withholds nothing.
  default boolean supportsShares() {
    return false;
  }

  /// Returns who else can reach an existing directory, as far as the caller can see.
  default Audience audience(String directory) throws IOException {
    return Audience.NONE;
  }

  /// Returns whether a directory is, or lies in, a private directory inside a share.
  default boolean isWithheldFromShare(String directory) throws IOException {
    return false;
  }

  /// Returns whether an entry itself is shared with other users: by a share, by an ACL, or because
  /// one of them owns it. A copy then replaces only its content.
  default boolean isShared(Entry existing) throws IOException {
    return false;
  }

  /// Returns whether the caller may set an entry's timestamps and permissions.
  default boolean controls(Entry existing) throws IOException {
    return true;
  }

  /// Returns the umask with which the user's entries are normally created.
  default int umask() {
    return 022;
  }

  /// Returns whether an entry's permissions count as the caller's own choice.
  default boolean owns(Entry entry) throws IOException {
    return true;
  }

  /// Returns the bits to clear in a copy from another store, if that store's caller does not own
  /// the source or part of its ACL is dropped.
  default int umaskOfImports() {
    return 0;
  }

  Accounts users();

  Accounts groups();
}
