package io.skerry.metadata.maintenance.rekey;

import io.skerry.metadata.command.keys.DropRetiredKeys;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.RetiredKey;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.security.KeyRing;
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
  private final RootGroupCache directory;
  private final KeyRing keys;
  private long followed = -1;

  public NamespaceKeys(LocalGroups groups, RootGroupCache directory, KeyRing keys) {
    this.groups = groups;
    this.directory = directory;
    this.keys = keys;
  }

  /// Applies changes in the root group and the key store, including key destruction, to the key
  /// ring.
  public void follow() throws IOException, GeneralSecurityException {
    keys.refresh();
    RootGroupSnapshot rows = directory.current();
    if (rows.index() == followed) {
      return;
    }
    if (rows.masterVersion() > keys.held().version()) {
      // The old master key may now be removed, so flush to ensure that a restart does not need it.
      groups.root().flush();
    }
    keys.follow(rows.namespaces(), rows.formerKeys(), rows.macSecrets(), rows.masterVersion());
    if (keys.newestMaster().renewable() && rows.authorityKey().isPresent()) {
      // Unwrap the CA key now, in case the KMS is unavailable when a node joins.
      var _ = keys.authority(rows.authorityKey().get(), rows.authorityCertificate().orElseThrow());
    }
    followed = rows.index();
  }

  /// Drops retired keys whose rewrap is complete. Does nothing unless this server leads the root
  /// group.
  public void drop() throws InterruptedException, ExecutionException, TimeoutException {
    GroupReplica root = groups.root();
    if (!root.leading()) {
      return;
    }
    RootGroupSnapshot rows = directory.current();
    for (Namespace namespace : rotating(rows)) {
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
  static List<Namespace> rotating(RootGroupSnapshot rows) {
    List<Namespace> rotating = new ArrayList<>();
    for (Namespace namespace : rows.namespaces()) {
      if (rows.formerKeys().stream()
          .filter(key -> !key.destroyed())
          .mapToInt(RetiredKey::namespace)
          .anyMatch(id -> id == namespace.id())) {
        rotating.add(namespace);
      }
    }
    return rotating;
  }

  /// Returns one health line per key rotation in progress and per erased namespace.
  public static List<String> activities(RootGroupSnapshot rows, LocalGroups groups) {
    List<String> lines = new ArrayList<>();
    for (Namespace namespace : rotating(rows)) {
      lines.add(
          "/%s is rotating its key: %d%% of file keys rewrapped"
              .formatted(namespace.name(), RewrapProgress.of(namespace, groups).percent()));
    }
    for (Namespace namespace : rows.namespaces()) {
      if (namespace.erased()) {
        lines.add("/%s was erased: its files cannot be read".formatted(namespace.name()));
      }
    }
    return lines;
  }
}
