package io.skerry.metadata.command.policy;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.MetadataGroups;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.cluster.ReplicatedGroups;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.HistoryPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Changes settings of one or more namespaces atomically. Rules that span several settings are
/// checked against the new values. Outcome: the id of the first namespace.
///
/// @param liveness the metadata servers that are running; used only to validate voters
/// @param replicas those of `names` that are mirror replicas, whose own schedule changes instead
public record UpdateNamespace(
    Caller caller,
    List<String> names,
    NamespaceSettings changes,
    VoterLiveness liveness,
    Set<String> replicas)
    implements ClientCommand.Administration {
  public UpdateNamespace {
    names = names.stream().distinct().toList();
    replicas = Collections.unmodifiableSet(new TreeSet<>(replicas));
  }

  /// Changes namespaces that are not mirror replicas.
  public UpdateNamespace(
      Caller caller, List<String> names, NamespaceSettings changes, VoterLiveness liveness) {
    this(caller, names, changes, liveness, Collections.emptySet());
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (names.isEmpty()) {
      throw invalid("Specify a namespace");
    }
    SettingsChange change = SettingsChange.of(state, changes, liveness);
    List<Namespace> namespaces = new ArrayList<>();
    for (String name : names) {
      namespaces.add(Namespaces.requireByName(state, name));
    }
    for (Namespace namespace : new ReplicationChange(state, namespaces, changes).apply()) {
      change.apply(
          namespace,
          StoredSettings.read(namespace, MetadataGroups.of(state, namespace)),
          state.require(namespace.key(), ErrorCode.STALE).policy());
      if (replicas.contains(namespace.name()) && namespace.replicaSchedule().isPresent()) {
        // The next import lowers the combined schedule if the primary's permits that.
        Namespace changed =
            state.require(namespace.key(), ErrorCode.STALE).withHistory(namespace.history());
        state.put(
            ImportPolicy.withOwnSchedule(changed, schedule(namespace.replicaSchedule().get())));
      }
    }
    ReplicatedGroups.closeUnused(state);
    ReplicatedGroups.reopenRequired(state);
    MapVersions.bump(state);
    return Outcome.done((long) namespaces.getFirst().id());
  }

  private HistoryPolicy schedule(HistoryPolicy old) {
    return new HistoryPolicy(
        changes.find(NamespaceSetting.SNAPSHOTS_HOURLY).orElse(old.hourly()),
        changes.find(NamespaceSetting.SNAPSHOTS_DAILY).orElse(old.daily()),
        changes.find(NamespaceSetting.SNAPSHOTS_WEEKLY).orElse(old.weekly()),
        0,
        0);
  }
}
