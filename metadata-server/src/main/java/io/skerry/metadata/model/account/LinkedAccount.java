package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.AccountKey;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.stream.Stream;

/// The permanent record of a user or user group that a mirror link has exported or imported (ADR
/// 0053), or of an ID that is reserved for one. Commands that change accounts leave it alone; the
/// next export or import brings it up to date.
///
/// @param id the uid or gid in this cluster
/// @param keys the account's origin, then the accounts that were merged with it
/// @param partners the clusters whose links may change the account
/// @param seen the local account when `history` was last updated
@RecordBuilder
public record LinkedAccount(
    int id,
    List<AccountKey> keys,
    Origin origin,
    List<String> partners,
    AccountHistory history,
    Seen seen)
    implements Row, LinkedAccountBuilder.With {
  public LinkedAccount {
    keys = List.copyOf(keys);
    partners = partners.stream().distinct().sorted().toList();
  }

  /// The account's name at its home, and the name of that site. Both are empty for a reserved ID.
  public record Origin(String name, String site) {
    public static final Origin UNKNOWN = new Origin("", "");
  }

  /// @param name empty if there was no account
  public record Seen(String name, long revokedAtMillis) {
    public static final Seen NOTHING = new Seen("", 0);
  }

  /// Returns the record of an ID that no link has carried an account for.
  public static LinkedAccount reserved(int id, List<AccountKey> keys) {
    return new LinkedAccount(
        id, keys, Origin.UNKNOWN, List.of(), AccountHistory.RESERVED, Seen.NOTHING);
  }

  public boolean isGroup() {
    return keys.getFirst().isGroup();
  }

  /// Returns whether the account was created in a cluster, or merged with one that was.
  public boolean hasHome(String cluster) {
    return keys.stream().anyMatch(key -> key.home().equals(cluster));
  }

  public LinkedAccount withPartner(String cluster) {
    List<String> more = Stream.concat(partners.stream(), Stream.of(cluster)).toList();
    return withPartners(more);
  }

  public static RowKey<LinkedAccount> key(boolean isGroup, int id) {
    return new KeyBytes().int8(isGroup ? 1 : 0).int32(id).key(Table.LINKED_ACCOUNT);
  }

  public static RowRange<LinkedAccount> of(boolean isGroup) {
    return new KeyBytes().int8(isGroup ? 1 : 0).range(Table.LINKED_ACCOUNT);
  }

  public static RowRange<LinkedAccount> all() {
    return RowRange.all(Table.LINKED_ACCOUNT);
  }

  @Override
  public RowKey<LinkedAccount> key() {
    return key(isGroup(), id);
  }
}
