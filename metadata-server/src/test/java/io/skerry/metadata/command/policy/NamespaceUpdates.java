package io.skerry.metadata.command.policy;

import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Namespace.ErasureRule;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Builds [UpdateNamespace] commands for tests.
public final class NamespaceUpdates {
  public static final VoterLiveness NO_SERVERS = new VoterLiveness(List.of(), List.of());
  public static final NamespaceSettings NO_HISTORY =
      NamespaceSettings.of(NamespaceSetting.TRASH, Duration.ZERO)
          .with(NamespaceSetting.VERSIONS, 0);

  private NamespaceUpdates() {}

  /// @param names comma-separated namespace names
  public static UpdateNamespace of(Caller caller, String names, NamespaceSettings update) {
    return new UpdateNamespace(caller, List.of(names.split(",", -1)), update, NO_SERVERS);
  }

  public static UpdateNamespace quota(Caller caller, String name, Namespace.Quota quota) {
    return of(
        caller,
        name,
        NamespaceSettings.of(NamespaceSetting.QUOTA_BYTES, quota.bytes())
            .with(NamespaceSetting.QUOTA_INODES, quota.inodes()));
  }

  public static UpdateNamespace trash(Caller caller, String name, long seconds) {
    return of(
        caller, name, NamespaceSettings.of(NamespaceSetting.TRASH, Duration.ofSeconds(seconds)));
  }

  public static UpdateNamespace inline(Caller caller, String name, int bytes) {
    return of(caller, name, NamespaceSettings.of(NamespaceSetting.INLINE_THRESHOLD, bytes));
  }

  public static UpdateNamespace erasureCoding(
      Caller caller, String name, Optional<ErasureRule> rule) {
    NamespaceSettings update =
        NamespaceSettings.of(NamespaceSetting.ERASURE_CODING, rule.map(ErasureRule::scheme));
    if (rule.isPresent()) {
      update =
          update.with(
              NamespaceSetting.ERASURE_CODING_AFTER, Duration.ofSeconds(rule.get().afterSeconds()));
    }
    return of(caller, name, update);
  }
}
