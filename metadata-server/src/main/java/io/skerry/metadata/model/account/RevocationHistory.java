package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The credentials of a user that were revoked before the cluster had a withdrawal log, so that no
/// mirror partner brings them back, and partners revoke them too (ADR 0053). Unlike a
/// [RevokedCredential], an entry remains until the credential itself would have expired.
///
/// @param entries in the order in which they are dropped at the limit
public record RevocationHistory(String user, List<Entry> entries) implements Row {
  static final int MAX_ENTRIES = 1_000;

  public record Entry(String id, long expiresAtMillis) {}

  public RevocationHistory {
    entries = List.copyOf(entries);
  }

  public static RevocationHistory empty(String user) {
    return new RevocationHistory(user, List.of());
  }

  public List<String> ids() {
    return entries.stream().map(Entry::id).toList();
  }

  /// Adds credentials and drops expired ones. At the limit, those that expire first are dropped,
  /// and of those that never expire, the ones that were revoked first.
  public RevocationHistory with(List<Credential> revoked, long nowMillis) {
    List<Entry> all = new ArrayList<>(entries);
    revoked.forEach(it -> all.add(new Entry(it.id(), it.expiresAtMillis())));
    List<Entry> valid =
        all.stream()
            .filter(it -> it.expiresAtMillis() > nowMillis)
            .distinct()
            .sorted(Comparator.comparingLong(Entry::expiresAtMillis))
            .toList();
    return new RevocationHistory(
        user, valid.subList(Math.max(0, valid.size() - MAX_ENTRIES), valid.size()));
  }

  public static RowKey<RevocationHistory> key(String user) {
    return new KeyBytes().raw(user.getBytes(StandardCharsets.UTF_8)).key(Table.REVOCATION_HISTORY);
  }

  @Override
  public RowKey<RevocationHistory> key() {
    return key(user);
  }
}
