package io.skerry.client.spi;

import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// For doors that save round trips: what the client knows without asking, and files that are opened
/// before anybody wants them (ADR 0123). A link in the last name is not followed. There is nothing
/// here without `ClientConfig.withMetadataCacheBytes`.
public interface CachedFiles {
  /// Returns the cache hooks of a file system, acting for the same user.
  static CachedFiles of(FileSystem files) {
    return files.extension(CachedFiles.class);
  }

  /// A file as it is now.
  ///
  /// @param bare whether it is known to have no extended attributes
  /// @param marks as of a {@link Place}, for its name and its attributes
  record Remembered(LeasedStatus kept, boolean bare, List<Long> marks) {}

  /// That a name leads to an inode. It stays so for 300 ms at least, unless the {@link
  /// CacheInvalidationListener} is first asked to forget one of the marks.
  ///
  /// @param untilNanos of {@link System#nanoTime}; then the right to pass it on ends
  record Place(long inode, List<Long> marks, long untilNanos) {}

  /// A file that is open as by {@link FileSystem#openHeld}, and must be closed.
  ///
  /// @param current whether opening its path at this moment would be allowed and give the same.
  ///   Never true after 2.5 s
  /// @param forget frees the memory that it takes to tell that
  record OpenedAhead(FileReader reader, BooleanSupplier current, Runnable forget) {}

  /// Whether asking ahead pays: the leader of the path's namespace is 5 to 280 ms away. Known after
  /// about a second of use.
  boolean far(String path) throws SkerryException;

  /// What has this name, if that is in memory and nobody can have changed it.
  Optional<Remembered> stat(String path) throws SkerryException;

  /// What this name leads to, if that is in memory and nobody can have changed it. Of a directory
  /// that [#find] has found it is known while names come and go in there.
  Optional<Place> place(String path) throws SkerryException;

  /// Brings so many entries of a directory into memory by one call, as far as they are delegated.
  ///
  /// @param after the name before the first of them
  void listAhead(String directory, String after, int count) throws SkerryException;

  /// Opens a file that will probably be wanted.
  Optional<OpenedAhead> openAhead(String path) throws SkerryException;

  /// The attributes of a file, directory or link, and how long they may be given again by somebody
  /// whom [#keeper] knows.
  LeasedStatus statKept(String path) throws SkerryException;

  /// The same for who only needs to know what the name stands for: times, size and links of a
  /// directory may be out of date, and then nobody may give them again.
  LeasedStatus find(String path) throws SkerryException;

  /// Registers the listener for cache invalidations of this connection, replacing any other.
  void keeper(CacheInvalidationListener keeper);
}
