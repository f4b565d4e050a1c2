package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.mirror.SyncJob;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Checks the root group: all references resolve and no ID can be issued twice. Relies on the rows
/// of nodes, placement groups and stores never being deleted, even after removal.
final class RootChecks {
  private final FsckContext context;
  private final Set<Integer> gids = new TreeSet<>();

  RootChecks(FsckContext context) {
    this.context = context;
  }

  List<TableScan<?>> passes() {
    return List.of(
        new TableScan<Node>(
            Node.all(), row -> checkIdCounter(Counter.Kind.NODE, row.id(), "node " + row.name())),
        new TableScan<PlacementGroup>(PlacementGroup.all(), this::checkPlacementGroup),
        new TableScan<ExternalStore>(
            ExternalStore.all(),
            row -> checkIdCounter(Counter.Kind.STORE, row.id(), "store " + row.name())),
        new TableScan<Backup>(Backup.all(), row -> checkStore(row.store(), "backup " + row.id())),
        new TableScan<Namespace>(Namespace.all(), this::checkNamespace),
        new TableScan<DeletedNamespace>(
            DeletedNamespace.all(),
            row -> checkIdCounter(Counter.Kind.NAMESPACE, row.id(), "deleted /" + row.name())),
        new TableScan<RetiredKey>(RetiredKey.all(), this::checkRetiredKey),
        new TableScan<UserGroup>(UserGroup.all(), row -> gids.add(row.gid())),
        new TableScan<User>(User.all(), this::checkUser),
        new TableScan<ProviderAccount>(ProviderAccount.all(), this::checkAccount),
        new TableScan<SyncJob>(SyncJob.all(), this::checkSyncJob));
  }

  private void checkIdCounter(Counter.Kind kind, int id, String subject) {
    context.require(
        context.get(Counter.key(kind, 0)).filter(it -> it.value() >= id).isPresent(),
        subject,
        "has an ID above the ID counter, so it would be issued again");
  }

  private void checkPlacementGroup(PlacementGroup row) {
    String subject = "placement group " + row.id();
    checkIdCounter(Counter.Kind.PLACEMENT_GROUP, row.id(), subject);
    for (int node : row.nodes()) {
      context.require(
          context.get(Node.key(node)).filter(it -> it.role() == Role.STORAGE).isPresent(),
          subject,
          "has member " + node + ", which is not a storage node");
    }
    // The placement groups of a stripe have consecutive IDs.
    if (row.isStriped() && row.stripe() != row.id()) {
      context.require(
          context.get(PlacementGroup.key(row.id() - 1)).filter(row::sharesChunks).isPresent(),
          subject,
          "belongs to stripe " + row.stripe() + ", which lacks placement group " + (row.id() - 1));
    }
  }

  private void checkNamespace(Namespace row) {
    String subject = "/" + row.name();
    checkIdCounter(Counter.Kind.NAMESPACE, row.id(), subject);
    row.tiering().ifPresent(tiering -> checkStore(tiering.store(), subject));
    int sharedGroups =
        context.get(ClusterIdentity.singletonKey()).map(ClusterIdentity::dataGroups).orElse(0);
    context.require(
        (row.group() >= 1 && row.group() <= sharedGroups)
            || context.get(MetadataGroup.key(row.group())).isPresent(),
        subject,
        "is in metadata group " + row.group() + ", which does not exist");
  }

  private void checkStore(int store, String subject) {
    context.require(
        store == 0 || context.get(ExternalStore.key(store)).isPresent(),
        subject,
        "uses store " + store + ", which does not exist");
  }

  private void checkRetiredKey(RetiredKey row) {
    context.require(
        context.get(Namespace.key(row.namespace())).isPresent(),
        "namespace " + row.namespace(),
        "has retired key version " + row.version() + " but does not exist");
  }

  private void checkAccount(ProviderAccount row) {
    context.require(
        row.user().isEmpty() || context.get(User.key(row.user())).isPresent(),
        "subject " + row.person().subject(),
        "is linked to user " + row.user() + ", who does not exist");
  }

  private void checkSyncJob(SyncJob row) {
    context.require(
        context.get(User.key(row.user())).isPresent(),
        "sync job " + row.id(),
        "belongs to user " + row.user() + ", who does not exist");
  }

  private void checkUser(User row) {
    context.require(
        gids.contains(row.gid()) && gids.containsAll(row.groups()),
        "user " + row.name(),
        "belongs to a group that does not exist");
  }
}
