package io.skerry.client;

import io.skerry.client.data.ContentReader;
import io.skerry.client.data.DataContext;
import io.skerry.client.data.ReaderOpening;
import io.skerry.client.metadata.KeptCalls;
import io.skerry.client.metadata.RemotePath;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// For doors that save round trips: what the client knows without asking, and files that are opened
/// before anybody wants them (ADR 0123). A link in the last name is not followed. There is nothing
/// here without {@link ClientConfig#withMetadataCacheBytes}.
public final class KeptFiles {
  private final KeptCalls calls;
  private final DataContext data;
  private final FileLocks locks;

  KeptFiles(KeptCalls calls, DataContext data, FileLocks locks) {
    this.calls = calls;
    this.data = data;
    this.locks = locks;
  }

  /// A file as it is now.
  ///
  /// @param bare whether it is known to have no extended attributes
  /// @param marks as of a {@link Place}, for its name and its attributes
  public record Remembered(KeptStatus kept, boolean bare, List<Long> marks) {}

  /// That a name leads to an inode. It stays so for 300 ms at least, unless the {@link
  /// AnswerKeeper} is first asked to forget one of the marks.
  ///
  /// @param untilNanos of {@link System#nanoTime}; then the right to pass it on ends
  public record Place(long inode, List<Long> marks, long untilNanos) {}

  /// A file that is open as by {@link FileSystem#openHeld}, and must be closed.
  ///
  /// @param current whether opening its path at this moment would be allowed and give the same.
  ///   Never true after 2.5 s
  /// @param forget frees the memory that it takes to tell that
  public record OpenedAhead(FileReader reader, BooleanSupplier current, Runnable forget) {}

  /// Whether asking ahead pays: the leader of the path's namespace is 5 to 280 ms away. Known after
  /// about a second of use.
  public boolean far(String path) throws SkerryException {
    return calls.far(CheckedPaths.settable(path));
  }

  /// What has this name, if that is in memory and nobody can have changed it.
  public Optional<Remembered> stat(String path) throws SkerryException {
    return calls.stat(CheckedPaths.settable(path));
  }

  /// What this name leads to, if that is in memory and nobody can have changed it. Of a directory
  /// that {@link FileSystem#find} has found it is known while names come and go in there.
  public Optional<Place> place(String path) throws SkerryException {
    return calls.place(CheckedPaths.settable(path));
  }

  /// Brings so many entries of a directory into memory by one call, as far as they are delegated.
  ///
  /// @param after the name before the first of them
  public void listAhead(String directory, String after, int count) throws SkerryException {
    calls.list(CheckedPaths.settable(directory), after, count);
  }

  /// Opens a file that will probably be wanted.
  public Optional<OpenedAhead> openAhead(String path) throws SkerryException {
    RemotePath file = CheckedPaths.settable(path);
    Optional<KeptCalls.Opened> opened = calls.open(file);
    if (opened.isEmpty()) {
      return Optional.empty();
    }
    ContentReader reader =
        new ReaderOpening(data).opened(file, opened.get().reply(), /* held= */ true);
    return Optional.of(
        new OpenedAhead(
            new FileReader(reader, locks), opened.get().current(), opened.get().forget()));
  }
}
