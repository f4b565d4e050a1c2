package io.skerry.metadata.command.policy;

import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Namespace.ErasureRule;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.NamespaceUpdate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Builds [UpdateNamespace] commands for tests.
public final class NamespaceUpdates {
  private NamespaceUpdates() {}

  /// @param names comma-separated namespace names
  public static UpdateNamespace of(Caller caller, String names, NamespaceUpdate.Builder update) {
    return new UpdateNamespace(
        caller,
        List.of(names.split(",", -1)),
        update.build(),
        new VoterLiveness(List.of(), List.of()));
  }

  public static UpdateNamespace quota(Caller caller, String name, Namespace.Quota quota) {
    return of(
        caller,
        name,
        NamespaceUpdate.builder().quotaBytes(quota.bytes()).quotaInodes(quota.inodes()));
  }

  public static UpdateNamespace trash(Caller caller, String name, long seconds) {
    return of(caller, name, NamespaceUpdate.builder().trash(Duration.ofSeconds(seconds)));
  }

  public static UpdateNamespace inline(Caller caller, String name, int bytes) {
    return of(caller, name, NamespaceUpdate.builder().inlineThreshold(bytes));
  }

  public static UpdateNamespace erasureCoding(
      Caller caller, String name, Optional<ErasureRule> rule) {
    NamespaceUpdate.Builder update = NamespaceUpdate.builder();
    rule.ifPresentOrElse(
        it ->
            update
                .erasureCoding(it.scheme())
                .erasureCodingAfter(Duration.ofSeconds(it.afterSeconds())),
        update::disableErasureCoding);
    return of(caller, name, update);
  }
}
