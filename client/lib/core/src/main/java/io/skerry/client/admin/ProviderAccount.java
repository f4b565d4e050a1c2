package io.skerry.client.admin;

import io.skerry.proto.types.AccountState;
import io.skerry.proto.types.Role;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// How a user depends on the identity provider.
///
/// @param validUntil when the account stops working unless the provider confirms it again
/// @param renewing whether the cluster asks the provider by itself; otherwise the person must sign
///   in before `validUntil`
/// @param role the highest role that the mapping grants
/// @param mappedGroups the groups that the mapping grants
/// @param manualGroups the groups that an administrator assigned
public record ProviderAccount(
    String issuer,
    String subject,
    AccountState state,
    Optional<Instant> validUntil,
    boolean renewing,
    Role role,
    List<String> mappedGroups,
    List<String> manualGroups) {
  public ProviderAccount {
    mappedGroups = List.copyOf(mappedGroups);
    manualGroups = List.copyOf(manualGroups);
  }
}
