package io.skerry.metadata.model.file;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import java.util.List;

/// A POSIX ACL, stored once and shared by all inodes with identical entries.
///
/// An access ACL stores only the named entries and the owning group's entry; the owner, mask and
/// other entries are the inode's mode bits. A default ACL is stored in full.
///
/// @param refCount number of references from inodes; access and default ACLs count separately
public record Acl(int namespace, long id, long refCount, List<Entry> entries) implements Row {
  public Acl {
    entries = List.copyOf(entries);
  }

  /// The type of an entry. The numbers are persisted and define the sort order of entries.
  public enum Tag {
    OWNER(1),
    USER(2),
    OWNING_GROUP(3),
    GROUP(4),
    MASK(5),
    OTHER(6);

    private final int number;

    Tag(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /// Returns whether entries of this type carry a uid or gid.
    public boolean isNamed() {
      return this == USER || this == GROUP;
    }

    public static Tag ofNumber(int number) {
      return EnumNumbers.find(values(), Tag::number, number, "ACL entry tag");
    }
  }

  /// One ACL entry.
  ///
  /// @param id uid or gid of a named entry; otherwise 0
  /// @param permissions read 4, write 2, execute 1
  public record Entry(Tag tag, int id, int permissions) {
    /// Returns this entry with only those of its permissions that are in `bits`.
    public Entry limitedTo(int bits) {
      return new Entry(tag, id, permissions & bits);
    }
  }

  public static RowKey<Acl> key(int namespace, long id) {
    return new KeyBytes().int32(namespace).int64(id).key(Table.ACL);
  }

  @Override
  public RowKey<Acl> key() {
    return key(namespace, id);
  }

  public Acl withRefCount(long changed) {
    return new Acl(namespace, id, changed, entries);
  }
}
