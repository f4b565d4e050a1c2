package io.skerry.metadata.command;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.SiteCopies;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/// Raises the replica count of namespaces that have no site constraint. Their placement groups get
/// the new count, so repair adds members and copies the existing chunks. Outcome: the id of the
/// first namespace.
///
/// @param names the namespaces; must include every namespace that shares their placement groups
/// @param replicas the new count; not less than the current one
/// @param minReplicas replicas that must be durable before a write is acknowledged; 0 selects the
///   larger of the current value and the default for the new count
public record RaiseReplicas(Caller caller, List<String> names, int replicas, int minReplicas)
    implements Command {
  public RaiseReplicas {
    names = List.copyOf(names);
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    requireValidArguments(state);
    List<Namespace> named = new ArrayList<>();
    for (String name : names) {
      named.add(raisable(state, name));
    }
    int lowest = named.stream().mapToInt(it -> it.policy().copies()).min().orElseThrow();
    // A chunk may be in a group larger than its policy asks for (see Placement), so every group
    // between the old and the new count must grow.
    IntPredicate grows = count -> count >= lowest && count < replicas;
    requireAllNamed(state, grows);
    for (Namespace namespace : named) {
      int usual = Math.min(CreateNamespace.MIN_COPIES_DEFAULT, replicas);
      int quorum = minReplicas > 0 ? minReplicas : Math.max(usual, namespace.policy().minCopies());
      state.put(namespace.withReplicas(replicas, quorum));
    }
    for (PlacementGroup group : state.scan(PlacementGroup.all(), Integer.MAX_VALUE)) {
      if (!group.striped() && group.sites().anywhere() && grows.test(group.copies())) {
        state.put(group.withReplicas(replicas));
      }
    }
    MapVersions.bump(state);
    return Outcome.done((long) named.getFirst().id());
  }

  private void requireValidArguments(Overlay state) throws RejectedException {
    if (names.isEmpty()) {
      throw invalid("Specify a namespace");
    }
    if (replicas < 1 || replicas > CreateNamespace.COPIES_MAX) {
      throw invalid("The replica count must be 1 to %d".formatted(CreateNamespace.COPIES_MAX));
    }
    if (minReplicas < 0 || minReplicas > replicas) {
      throw invalid("A write cannot wait for %d of %d replicas".formatted(minReplicas, replicas));
    }
    long up = state.clusterMap().nodes().stream().filter(it -> it.takesData() && it.up()).count();
    if (up < replicas) {
      throw invalid(
          "%d replicas need %d running storage nodes, but the cluster has %d; add nodes first"
              .formatted(replicas, replicas, up));
    }
  }

  private Namespace raisable(Overlay state, String name) throws RejectedException {
    Namespace namespace = Namespaces.named(state, name);
    if (!namespace.policy().sites().anywhere()) {
      throw invalid("Namespace " + name + " has a site constraint; use: skerry namespace sites");
    }
    if (replicas < namespace.policy().copies()) {
      throw invalid(
          "Namespace %s has %d replicas; the count cannot be lowered"
              .formatted(name, namespace.policy().copies()));
    }
    return namespace;
  }

  /// No namespace uses more space unless the caller asked for it.
  private void requireAllNamed(Overlay state, IntPredicate grows) throws RejectedException {
    List<String> affected =
        SiteRules.boundTo(state, SiteCopies.ANYWHERE).stream()
            .filter(namespace -> grows.test(namespace.policy().copies()))
            .map(Namespace::name)
            .toList();
    if (!names.containsAll(affected)) {
      throw invalid(
          "These namespaces share placement groups and must be raised together: "
              + String.join(",", affected));
    }
  }

  private static RejectedException invalid(String reason) {
    return new RejectedException(ErrorCode.INVALID_ARGUMENT, reason);
  }
}
