package io.skerry.metadata.maintenance.rekey;

import io.skerry.metadata.command.keys.DropRetiredKeys;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this server's in-memory namespace keys up to date. On the root group leader, also drops
/// retired keys that no longer wrap any file key.
public final class NamespaceKeys {
  private static final Logger LOG = LoggerFactory.getLogger(NamespaceKeys.class);

  private final LocalGroups groups;
  private final RootGroupCache rootCache;
  private final KeyRing keys;
  private long refreshedIndex = -1;

  public NamespaceKeys(LocalGroups groups, RootGroupCache rootCache, KeyRing keys) {
    this.groups = groups;
    this.rootCache = rootCache;
    this.keys = keys;
  }

  /// Applies changes in the root group and the key store, including key destruction, to the key
  /// ring.
  public void refresh() throws IOException, GeneralSecurityException {
    keys.refresh();
    RootGroupSnapshot snapshot = rootCache.current();
    if (snapshot.index() == refreshedIndex) {
      return;
    }
    if (snapshot.keys().masterVersion() > keys.availableMasterKeys().version()) {
      // The old master key may now be removed, so flush to ensure that a restart does not need it.
      groups.root().flush();
    }
    keys.sync(
        snapshot.namespaces(),
        snapshot.keys().retiredKeys(),
        snapshot.keys().macSecrets(),
        snapshot.keys().masterVersion());
    if (keys.newestMasterKey().isVersioned() && snapshot.keys().caKey().isPresent()) {
      // Unwrap the CA key now, in case the KMS is unavailable when a node joins.
      var _ = keys.ca(snapshot.keys().caKey().get(), snapshot.keys().caCertificate().orElseThrow());
    }
    refreshedIndex = snapshot.index();
  }

  /// Drops retired keys whose rewrap is complete. Does nothing unless this server leads the root
  /// group.
  public void dropRetiredKeys() throws InterruptedException, ExecutionException, TimeoutException {
    GroupReplica root = groups.root();
    if (!root.isLeader()) {
      return;
    }
    RootGroupSnapshot snapshot = rootCache.current();
    for (Namespace namespace : rotating(snapshot)) {
      if (RewrapProgress.of(namespace, groups).done()) {
        ServiceCommands.submit(root, new DropRetiredKeys(namespace.id(), namespace.keyVersion()));
        LOG.atInfo()
            .addKeyValue("namespace", namespace.name())
            .addKeyValue("version", namespace.keyVersion())
            .log("retired keys dropped");
      }
    }
  }

  /// Returns the namespaces that still have a retired key.
  static List<Namespace> rotating(RootGroupSnapshot snapshot) {
    List<Integer> ids =
        snapshot.keys().retiredKeys().stream()
            .filter(key -> !key.isDestroyed())
            .map(RetiredKey::namespace)
            .toList();
    return snapshot.namespaces().stream().filter(it -> ids.contains(it.id())).toList();
  }

  /// Returns one notice per key rotation in progress and per erased namespace.
  public static List<HealthNotice> activities(RootGroupSnapshot snapshot, LocalGroups groups) {
    List<HealthNotice> lines = new ArrayList<>();
    if (snapshot.keys().macRotation().isRunning()) {
      lines.add(
          new HealthNotice(
              NoticeCode.MAC_ROTATION,
              Subject.CLUSTER,
              "the MAC secret is being rotated: the previous one is still accepted"));
    }
    for (Namespace namespace : rotating(snapshot)) {
      lines.add(
          new HealthNotice(
              NoticeCode.KEY_ROTATION,
              Subject.namespace(namespace.name()),
              "/%s is rotating its key: %d%% of file keys rewrapped"
                  .formatted(namespace.name(), RewrapProgress.of(namespace, groups).percent())));
    }
    for (Namespace namespace : snapshot.namespaces()) {
      if (namespace.isErased()) {
        lines.add(
            new HealthNotice(
                NoticeCode.NAMESPACE_ERASED,
                Subject.namespace(namespace.name()),
                "/%s was erased: its files cannot be read".formatted(namespace.name())));
      }
    }
    return lines;
  }
}
