package io.skerry.metadata.model;

import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// What one batch of commands has done to the names and files of a namespace, in order: a row of
/// its change feed. It says by itself where things happened and who could see that then, since the
/// directories may have moved or gone when somebody reads it.
///
/// @param last number of the last event; events of a namespace are numbered 1, 2, 3 ...
/// @param timeNanos when, by the leader's clock
/// @param directories every directory that an event names, and those above them, which come first
public record FeedBatch(
    int namespace, long last, long timeNanos, List<Directory> directories, List<Event> events)
    implements Row {
  /// About what the numbers of a row, of a directory or of an event take on disk.
  private static final int NUMBERS_BYTES = 32;

  public FeedBatch {
    directories = List.copyOf(directories);
    events = List.copyOf(events);
  }

  /// A directory as it was.
  ///
  /// @param above position in the list of the one above it; of the root -1
  /// @param name of the root empty
  /// @param acl rights beside the permission bits; 0 for none
  public record Directory(
      InodeId inode, int above, String name, Inode.Ownership ownership, long acl) {}

  /// What happened. Numbers are stored.
  public enum Kind {
    /// Something new has the name.
    CREATED(1),
    /// A file that was there has one more name.
    LINKED(2),
    /// The name is gone, and with it everything below it.
    REMOVED(3),
    /// It has another name than before.
    MOVED(4),
    /// Likewise, and what had that name has got its old one in the same moment.
    EXCHANGED(5),
    /// A file has other content or another size.
    CONTENT(6),
    /// Other permissions, owner, times, ACLs or extended attributes.
    ATTRIBUTES(7);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Kind ofNumber(int number) {
      for (Kind kind : values()) {
        if (kind.number == number) {
          return kind;
        }
      }
      throw new IllegalArgumentException("kind of event " + number);
    }
  }

  /// A name in a directory.
  ///
  /// @param directory its position in the list; -1: there is no such place
  /// @param name empty: the directory itself, which is the root
  public record Place(int directory, String name) {
    public static final Place NONE = new Place(-1, "");

    public boolean exists() {
      return directory >= 0;
    }
  }

  /// One change of one name or file. A change of a file with several names is told for each.
  ///
  /// @param from of what was moved, the place before
  /// @param what it concerns, as it is after the change; as it was, if it is gone
  /// @param who made the change
  public record Event(Kind kind, Place place, Place from, What what, String who) {}

  /// The subject of an event.
  ///
  /// @param filled a directory that has entries
  public record What(InodeId inode, FileType type, long size, long version, boolean filled) {}

  /// Number of the first event.
  public long first() {
    return last - events.size() + 1;
  }

  /// About what the row takes on disk.
  public long bytes() {
    long bytes = NUMBERS_BYTES * (1L + directories.size() + events.size());
    for (Directory directory : directories) {
      bytes += bytes(directory.name());
    }
    for (Event event : events) {
      bytes += bytes(event.place().name()) + bytes(event.from().name()) + bytes(event.who());
    }
    return bytes;
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /// The events of a namespace behind the one with this number, and perhaps some up to it.
  public static RowRange<FeedBatch> after(int namespace, long number) {
    return new RowRange<>(
        Table.FEED, new KeyBytes().int32(namespace).done(), key(namespace, number + 1).bytes());
  }

  /// Keyed by its last event, so that a scan from any event begins with the batch that has it.
  public static RowKey<FeedBatch> key(int namespace, long last) {
    return new RowKey<>(Table.FEED, new KeyBytes().int32(namespace).int64(last).done());
  }

  @Override
  public RowKey<FeedBatch> key() {
    return key(namespace, last);
  }
}
