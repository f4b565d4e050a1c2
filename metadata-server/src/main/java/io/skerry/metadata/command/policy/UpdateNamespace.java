package io.skerry.metadata.command.policy;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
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
import io.skerry.proto.settings.NamespaceSettings;
import java.util.ArrayList;
import java.util.List;

/// Changes settings of one or more namespaces atomically. Rules that span several settings are
/// checked against the new values. Outcome: the id of the first namespace.
///
/// @param names the namespaces; a change of replicas or sites must name all that share their
///   placement groups
/// @param liveness the metadata servers that are running; used only to validate voters
public record UpdateNamespace(
    Caller caller, List<String> names, NamespaceSettings changes, VoterLiveness liveness)
    implements ClientCommand {
  public UpdateNamespace {
    names = names.stream().distinct().toList();
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.ADMINISTRATION, SpaceUse.USES, WritingSession.NONE);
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
      change.apply(namespace, StoredSettings.read(namespace, MetadataGroups.of(state, namespace)));
    }
    ReplicatedGroups.reopenRequired(state);
    MapVersions.bump(state);
    return Outcome.done((long) namespaces.getFirst().id());
  }
}
