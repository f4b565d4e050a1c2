package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// About when a user or a credential was last used. These rows are not part of the root group's
/// snapshot.
///
/// @param holder see [Credential#holder]
/// @param kind empty for the user as a whole
/// @param credentialId empty for the user as a whole
public record Activity(
    String holder, Optional<CredentialKind> kind, String credentialId, long atMillis)
    implements Row {
  public static Activity ofUser(String user, long atMillis) {
    return new Activity(user, Optional.empty(), "", atMillis);
  }

  public static RowKey<Activity> keyOfUser(String user) {
    return key(user, "");
  }

  public static RowKey<Activity> keyOf(Credential credential) {
    return key(Credential.holder(credential.role(), credential.name()), credential.id());
  }

  public static RowRange<Activity> of(String holder) {
    return prefix(holder).range(Table.ACTIVITY);
  }

  /// Returns the key of the credential that was used, if the row is about one.
  public Optional<RowKey<Credential>> credential() {
    return kind.map(it -> Credential.key(it, Role.USER, holder, credentialId));
  }

  private static KeyBytes prefix(String holder) {
    return new KeyBytes().raw(holder.getBytes(StandardCharsets.UTF_8)).int8(0);
  }

  private static RowKey<Activity> key(String holder, String id) {
    return prefix(holder).raw(id.getBytes(StandardCharsets.UTF_8)).key(Table.ACTIVITY);
  }

  @Override
  public RowKey<Activity> key() {
    return key(holder, credentialId);
  }
}
