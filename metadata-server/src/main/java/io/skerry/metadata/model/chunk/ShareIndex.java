package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;

/// Finds the inodes that have a share for a grantee, or a share link, and counts them.
///
/// @param subject the uid, gid or link ID; 0 for [Kind#ANY]
/// @param inode [#TOTAL] for the sum of the subject's rows
/// @param writable how many of the shares allow writing
public record ShareIndex(
    int namespace, Kind kind, long subject, long inode, long count, long writable)
    implements DerivedRow {
  public static final long TOTAL = 0;

  /// The numbers are persisted.
  public enum Kind {
    /// All users and user groups. Has only a total.
    ANY(0),
    USER(1),
    GROUP(2),
    /// Has no total.
    LINK(3);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Kind ofNumber(int number) {
      return EnumNumbers.find(values(), Kind::number, number, "share index kind");
    }

    public static Kind of(Share.Grantee grantee) {
      return grantee.tag() == Acl.Tag.USER ? USER : GROUP;
    }
  }

  /// Returns the rows to which an inode contributes.
  public static List<DerivedRow> of(Inode inode) {
    int namespace = inode.namespace();
    long id = inode.id().value();
    List<Grant> grants = inode.sharing().grants();
    List<DerivedRow> rows = new ArrayList<>();
    long writable = 0;
    for (Grant grant : grants) {
      Kind kind = Kind.of(grant.grantee());
      long writes = grant.writeId() == 0 ? 0 : 1;
      rows.add(new ShareIndex(namespace, kind, grant.grantee().id(), id, 1, writes));
      rows.add(new ShareIndex(namespace, kind, grant.grantee().id(), TOTAL, 1, writes));
      writable += writes;
    }
    if (!grants.isEmpty()) {
      rows.add(new ShareIndex(namespace, Kind.ANY, 0, TOTAL, grants.size(), writable));
    }
    for (Sharing.Link link : inode.sharing().links()) {
      rows.add(new ShareIndex(namespace, Kind.LINK, link.id(), id, 1, 0));
    }
    return rows;
  }

  /// Returns the key of the number of all shares in a namespace.
  public static RowKey<ShareIndex> total(int namespace) {
    return key(namespace, Kind.ANY, 0, TOTAL);
  }

  public static RowKey<ShareIndex> total(int namespace, Share.Grantee grantee) {
    return key(namespace, Kind.of(grantee), grantee.id(), TOTAL);
  }

  /// Returns the range of one subject's inodes.
  public static RowRange<ShareIndex> of(int namespace, Kind kind, long subject) {
    return prefix(namespace, kind)
        .int64(subject)
        .<ShareIndex>range(Table.SHARE_INDEX)
        .after(key(namespace, kind, subject, TOTAL));
  }

  /// Returns the range that starts with the rows of users and groups. Those of links follow.
  public static RowRange<ShareIndex> ofGrantees(int namespace) {
    return new KeyBytes()
        .int32(namespace)
        .<ShareIndex>range(Table.SHARE_INDEX)
        .after(total(namespace));
  }

  /// Returns the range of all subjects of a kind, including their totals.
  public static RowRange<ShareIndex> of(int namespace, Kind kind) {
    return prefix(namespace, kind).range(Table.SHARE_INDEX);
  }

  public static RowKey<ShareIndex> key(int namespace, Kind kind, long subject, long inode) {
    return prefix(namespace, kind).int64(subject).int64(inode).key(Table.SHARE_INDEX);
  }

  private static KeyBytes prefix(int namespace, Kind kind) {
    return new KeyBytes().int32(namespace).int8(kind.number());
  }

  @Override
  public RowKey<ShareIndex> key() {
    return key(namespace, kind, subject, inode);
  }

  public RowKey<Inode> inodeKey() {
    return Inode.key(namespace, new InodeId(inode));
  }

  /// Returns the grantee of a row whose kind is USER or GROUP.
  public Share.Grantee grantee() {
    return new Share.Grantee(kind == Kind.USER ? Acl.Tag.USER : Acl.Tag.GROUP, (int) subject);
  }

  /// Returns the sum of this row and a multiple of another with the same key.
  public ShareIndex plus(ShareIndex other, int factor) {
    return new ShareIndex(
        namespace,
        kind,
        subject,
        inode,
        count + factor * other.count,
        writable + factor * other.writable);
  }
}
