package io.skerry.metadata.fsck;

import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.MetadataGroup;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.RetiredKey;
import io.skerry.metadata.model.User;
import io.skerry.metadata.model.UserGroup;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Checks the root group: all references resolve and no ID can be issued twice. Relies on the rows
/// of nodes, placement groups, namespaces and user groups never being deleted, even after removal
/// or erasure.
final class RootChecks {
  private final FsckContext sight;
  private final Set<Integer> gids = new TreeSet<>();

  RootChecks(FsckContext sight) {
    this.sight = sight;
  }

  List<TableScan<?>> passes() {
    return List.of(
        new TableScan<Node>(
            Node.all(), row -> counted(Counter.Kind.NODE, row.id(), "node " + row.name())),
        new TableScan<PlacementGroup>(PlacementGroup.all(), this::placementGroup),
        new TableScan<Namespace>(Namespace.all(), this::namespace),
        new TableScan<RetiredKey>(RetiredKey.all(), this::formerKey),
        new TableScan<UserGroup>(UserGroup.all(), row -> gids.add(row.gid())),
        new TableScan<User>(User.all(), this::user));
  }

  private void counted(Counter.Kind kind, int number, String about) {
    sight.require(
        sight.state().get(Counter.key(kind, 0)).filter(it -> it.last() >= number).isPresent(),
        about,
        "has an ID above the ID counter, so it would be issued again");
  }

  private void placementGroup(PlacementGroup row) {
    String about = "placement group " + row.id();
    counted(Counter.Kind.PLACEMENT_GROUP, row.id(), about);
    for (int node : row.nodes()) {
      sight.require(
          sight.state().get(Node.key(node)).filter(it -> it.role() == Role.STORAGE).isPresent(),
          about,
          "has member " + node + ", which is not a storage node");
    }
    // The placement groups of a stripe have consecutive IDs.
    if (row.striped() && row.stripe() != row.id()) {
      sight.require(
          sight.state().get(PlacementGroup.key(row.id() - 1)).filter(row::sharesChunks).isPresent(),
          about,
          "belongs to stripe " + row.stripe() + ", which lacks placement group " + (row.id() - 1));
    }
  }

  private void namespace(Namespace row) {
    String about = "/" + row.name();
    counted(Counter.Kind.NAMESPACE, row.id(), about);
    int usual =
        sight.state().get(ClusterIdentity.only()).map(ClusterIdentity::dataGroups).orElse(0);
    sight.require(
        (row.group() >= 1 && row.group() <= usual)
            || sight.state().get(MetadataGroup.key(row.group())).isPresent(),
        about,
        "is in metadata group " + row.group() + ", which does not exist");
  }

  private void formerKey(RetiredKey row) {
    sight.require(
        sight.state().get(Namespace.key(row.namespace())).isPresent(),
        "namespace " + row.namespace(),
        "has retired key version " + row.version() + " but does not exist");
  }

  private void user(User row) {
    sight.require(
        gids.contains(row.gid()) && gids.containsAll(row.groups()),
        "user " + row.name(),
        "belongs to a group that does not exist");
  }
}
