package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.MirrorAccount;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A user or service account and its POSIX IDs. A row named after a [MirrorAccount] records a
/// mirror identity, which has uid 0 and is not listed as a user.
///
/// @param groups supplementary gids
/// @param revokedAtMillis certificates issued up to this time are rejected; 0 if never revoked
/// @param impersonatedUids users that it may impersonate in file operations, never with superuser
///   privileges
/// @param linkDeleted whether a mirror identity was revoked because its link was deleted
/// @param laterNamespacesFrom the lowest ID of the namespaces that a mirror identity may link to
///   its partner; 0 for none
@RecordBuilder
public record User(
    String name,
    int uid,
    int gid,
    List<Integer> groups,
    long revokedAtMillis,
    List<IdRange> impersonatedUids,
    boolean linkDeleted,
    int laterNamespacesFrom)
    implements Row, UserBuilder.With {

  public User {
    groups = List.copyOf(groups);
    impersonatedUids = List.copyOf(impersonatedUids);
  }

  /// Creates a user with no revoked certificates and no permission to impersonate.
  public User(String name, int uid, int gid, List<Integer> groups) {
    this(name, uid, gid, groups, 0, List.of(), false, 0);
  }

  /// Creates the row of a mirror identity.
  public static User mirror(String name, int laterNamespacesFrom) {
    return new User(name, 0, 0, List.of(), 0, List.of(), false, laterNamespacesFrom);
  }

  /// Returns a copy whose certificates issued up to `millis` are revoked.
  public User revokedAt(long millis) {
    return withRevokedAtMillis(millis);
  }

  public User withLinkDeleted() {
    return with().linkDeleted(true).build();
  }

  public boolean isMirror() {
    return MirrorAccount.parse(name).isPresent();
  }

  public boolean mayImpersonate(int other) {
    return impersonatedUids.stream().anyMatch(range -> range.contains(other));
  }

  public static RowKey<User> key(String name) {
    return new KeyBytes().raw(name.getBytes(StandardCharsets.UTF_8)).key(Table.USER);
  }

  public static RowRange<User> all() {
    return RowRange.all(Table.USER);
  }

  @Override
  public RowKey<User> key() {
    return key(name);
  }
}
