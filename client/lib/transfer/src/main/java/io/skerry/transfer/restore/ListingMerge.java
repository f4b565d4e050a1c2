package io.skerry.transfer.restore;

import io.skerry.client.FileStatus;
import io.skerry.proto.types.Name;
import java.util.Iterator;
import java.util.Optional;

/// Pairs the entries of a directory in the snapshot with those of the live directory, by name. A
/// listing that fails throws; it never appears to have ended. Not thread-safe.
public final class ListingMerge {
  private final Iterator<FileStatus> sources;
  private final Iterator<FileStatus> lives;
  private Optional<FileStatus> source = Optional.empty();
  private Optional<FileStatus> live = Optional.empty();

  /// The entries with one name. At least one is present.
  public record Pair(Optional<FileStatus> source, Optional<FileStatus> live) {
    public String name() {
      return source.orElseGet(live::orElseThrow).name();
    }
  }

  /// Merges two listings that are in byte order of their names.
  public ListingMerge(Iterable<FileStatus> sources, Iterable<FileStatus> lives) {
    this.sources = sources.iterator();
    this.lives = lives.iterator();
  }

  /// Returns the next pair, or empty at the end.
  public Optional<Pair> next() {
    source = source.or(() -> take(sources));
    live = live.or(() -> take(lives));
    if (source.isEmpty() && live.isEmpty()) {
      return Optional.empty();
    }
    int order =
        source.isEmpty() || live.isEmpty()
            ? 0
            : new Name(source.get().name()).compareTo(new Name(live.get().name()));
    Pair pair = new Pair(source.filter(it -> order <= 0), live.filter(it -> order >= 0));
    source = source.filter(it -> order > 0);
    live = live.filter(it -> order < 0);
    return Optional.of(pair);
  }

  private static Optional<FileStatus> take(Iterator<FileStatus> entries) {
    return entries.hasNext() ? Optional.of(entries.next()) : Optional.empty();
  }
}
