package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.MirrorConfig;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds the imported accounts about which neither a mirror partner nor the identity provider
/// reports any longer.
final class ImportedProviderReport {
  private ImportedProviderReport() {}

  static Optional<HealthNotice> warning(RootGroupSnapshot rows, LocalGroups groups) {
    if (rows.accounts().importedProviderAccounts().isEmpty()) {
      return Optional.empty();
    }
    Set<Integer> receiving =
        rows.namespaces().stream()
            .filter(it -> isReceiving(it, groups))
            .map(Namespace::id)
            .collect(Collectors.toSet());
    List<ImportedProviderAccount> unconfirmed =
        rows.accounts().importedProviderAccounts().stream()
            .filter(it -> it.standing() == ProviderAccount.Standing.ADMITTED)
            .filter(it -> rows.accounts().providerAccount(it.user()).isEmpty())
            .filter(it -> it.sources().keySet().stream().noneMatch(receiving::contains))
            .toList();
    if (unconfirmed.isEmpty()) {
      return Optional.empty();
    }
    String issuer = unconfirmed.getFirst().person().issuer();
    boolean configured =
        rows.accounts().provider().filter(it -> it.settings().issuer().equals(issuer)).isPresent();
    return Optional.of(
        new HealthNotice(
            NoticeCode.PROVIDER_ACCOUNTS_UNCONFIRMED,
            Subject.CLUSTER,
            ("%s no longer confirms the imported accounts (%d), which work only until their"
                    + " leases end;"
                    + " %srun: skerry sso link --imported")
                .formatted(
                    issuer,
                    unconfirmed.size(),
                    configured ? "" : "set it up here with skerry sso configure, then ")));
  }

  private static boolean isReceiving(Namespace namespace, LocalGroups groups) {
    return groups.group(namespace.group()).stream()
        .flatMap(replica -> replica.readApplied(view -> view.mirrors(namespace.id())).stream())
        .anyMatch(link -> link.config().isReceiving() || link.role() == MirrorConfig.Role.PEER);
  }
}
