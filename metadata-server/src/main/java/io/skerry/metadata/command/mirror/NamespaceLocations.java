package io.skerry.metadata.command.mirror;

import io.skerry.metadata.model.mirror.Handovers;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirrorPartner;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.NamespaceLocation;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Reads what clients need to know to follow the primaries of a data group's namespaces.
public final class NamespaceLocations {
  private NamespaceLocations() {}

  /// Returns the namespaces that have a partner to which clients can follow, or a handover.
  public static List<NamespaceLocation> of(StateReader state) {
    Set<Integer> namespaces = new TreeSet<>();
    state.scanAll(Mirror.all()).forEach(it -> namespaces.add(it.namespace()));
    state.scanAll(Handovers.all()).forEach(it -> namespaces.add(it.namespace()));
    return namespaces.stream()
        .flatMap(id -> state.get(Namespace.key(id)).stream())
        .map(namespace -> of(state, namespace))
        .filter(it -> !it.partners().isEmpty() || !it.handovers().isEmpty())
        .toList();
  }

  public static NamespaceLocation of(StateReader state, Namespace namespace) {
    List<Mirror> links = state.mirrors(namespace.id());
    return new NamespaceLocation(
        namespace.name(),
        links.stream().allMatch(it -> it.role().isWritable()),
        RecordHandover.handovers(state, namespace.id()).list(),
        links.stream()
            .filter(it -> RecordHandover.isFollowed(state, it))
            .flatMap(it -> state.get(MirrorPartner.key(it)).stream())
            .map(MirrorPartner::site)
            .toList());
  }
}
