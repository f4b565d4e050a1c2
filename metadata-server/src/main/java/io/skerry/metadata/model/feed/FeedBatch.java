package io.skerry.metadata.model.feed;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Inode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A change feed row: the ordered events that one command batch produced in a namespace. It records
/// the paths and permissions of that moment, because directories may have been moved or deleted by
/// the time it is read.
///
/// @param last sequence number of the last event; a namespace's events are numbered from 1
/// @param timeNanos batch time by the leader's clock
/// @param directories all directories that the events reference and their ancestors, parents first
public record FeedBatch(
    int namespace, long last, long timeNanos, List<Directory> directories, List<Event> events)
    implements Row {
  /// Approximate on-disk size of the numeric fields of a row, directory or event.
  private static final int FIXED_FIELD_BYTES = 32;

  public FeedBatch {
    directories = List.copyOf(directories);
    events = List.copyOf(events);
  }

  /// A snapshot of a directory.
  ///
  /// @param parentIndex index of its parent in `directories`; -1 for the root
  /// @param name empty for the root
  /// @param acl ID of its access ACL; 0 if none
  public record Directory(
      InodeId inode, int parentIndex, String name, Inode.Ownership ownership, long acl) {}

  /// The event type. The numbers are persisted.
  public enum Kind {
    /// A new inode was created.
    CREATED(1),
    /// A hard link to an existing file was created.
    LINKED(2),
    /// The entry was removed, including any subtree.
    REMOVED(3),
    /// The entry was renamed.
    MOVED(4),
    /// The entry was atomically swapped with another one.
    EXCHANGED(5),
    /// A file's data or size changed.
    CONTENT(6),
    /// The mode, owner, timestamps, ACLs or extended attributes changed.
    ATTRIBUTES(7);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Kind ofNumber(int number) {
      return EnumNumbers.find(values(), Kind::number, number, "event kind");
    }
  }

  /// A name in a directory.
  ///
  /// @param directory index in `directories`; -1 for {@link #NONE}
  /// @param name empty for the root directory itself
  public record Location(int directory, String name) {
    public static final Location NONE = new Location(-1, "");

    public boolean exists() {
      return directory >= 0;
    }
  }

  /// One change to an entry or file. A change to a hard-linked file produces one event per link.
  ///
  /// @param from the previous location of a renamed entry
  /// @param subject the inode's state after the change, or before it for a removal
  /// @param replaced for a removal, whether another entry took the name in the same command
  public record Event(
      Kind kind,
      Location location,
      Location from,
      Subject subject,
      Cause cause,
      boolean replaced,
      Prior prior) {}

  /// The request that made a change.
  ///
  /// @param undoes sequence number of the event that it reverses; otherwise 0
  public record Cause(String principal, Author author, long undoes) {
    /// Returns the name of the user, which for an unknown author is that of the principal.
    public String user() {
      return author.user().isEmpty()
          ? principal.substring(principal.indexOf('/') + 1)
          : author.user();
    }
  }

  /// What is needed to reverse an event.
  ///
  /// @param version the inode's data version before a change of content or a removal; otherwise 0
  /// @param empty whether the file had no data, or the directory no entries
  /// @param trash the trash entry that a removal created; otherwise 0
  /// @param permissions whether the owner, mode, ACLs or shares changed
  public record Prior(long version, boolean empty, long trash, boolean permissions) {
    public static final Prior NONE = new Prior(0, false, 0, false);
  }

  /// The inode that an event concerns.
  ///
  /// @param hasChildren whether it is a non-empty directory
  public record Subject(
      InodeId inode, FileType type, long size, long version, boolean hasChildren) {}

  /// Returns the sequence number of the first event.
  public long first() {
    return last - events.size() + 1;
  }

  /// Returns the event with a sequence number from [#first] to [#last].
  public Event event(long number) {
    return events.get((int) (number - first()));
  }

  /// Returns whether a location is in a directory or its descendants.
  public boolean isBelow(Location location, InodeId directory) {
    for (int i = location.directory(); i >= 0; i = directories.get(i).parentIndex()) {
      if (directories.get(i).inode().equals(directory)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the approximate on-disk size of the row.
  public long bytes() {
    long bytes = FIXED_FIELD_BYTES * (1L + directories.size() + events.size());
    for (Directory directory : directories) {
      bytes += bytes(directory.name());
    }
    for (Event event : events) {
      bytes +=
          bytes(event.location().name())
              + bytes(event.from().name())
              + bytes(event.cause().principal());
    }
    return bytes;
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /// Returns the range of batches with events after `number`. The first batch may also contain
  /// earlier events.
  public static RowRange<FeedBatch> after(int namespace, long number) {
    return new RowRange<>(
        Table.FEED, new KeyBytes().int32(namespace).build(), key(namespace, number + 1).bytes());
  }

  /// Batches are keyed by their last event, so a scan from any event starts at the batch that
  /// contains it.
  public static RowKey<FeedBatch> key(int namespace, long last) {
    return new KeyBytes().int32(namespace).int64(last).key(Table.FEED);
  }

  @Override
  public RowKey<FeedBatch> key() {
    return key(namespace, last);
  }
}
