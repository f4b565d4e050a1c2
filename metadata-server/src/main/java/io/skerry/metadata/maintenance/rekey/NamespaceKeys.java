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

/// The keys of namespaces as this server has them in memory, and, on group 0's leader, the end of
/// former ones: they go when nothing is wrapped by them any more.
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

  /// Takes over what has changed in group 0 and in the key store; what was destroyed there is gone
  /// here, too.
  public void follow() throws IOException, GeneralSecurityException {
    keys.refresh();
    RootGroupSnapshot rows = directory.current();
    if (rows.index() == followed) {
      return;
    }
    if (rows.masterVersion() > keys.held().version()) {
      // From now on the former master key may be taken away: a restart must not ask for it.
      groups.root().flush();
    }
    keys.follow(rows.namespaces(), rows.formerKeys(), rows.macSecrets(), rows.masterVersion());
    if (keys.newestMaster().renewable() && rows.authorityKey().isPresent()) {
      // The key service may be away when somebody joins.
      var _ = keys.authority(rows.authorityKey().get(), rows.authorityCertificate().orElseThrow());
    }
    followed = rows.index();
  }

  /// On group 0's leader.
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
            .log("former keys dropped");
      }
    }
  }

  /// Namespaces that still have a former key.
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

  /// What is going on, a line each.
  public static List<String> activities(RootGroupSnapshot rows, LocalGroups groups) {
    List<String> lines = new ArrayList<>();
    for (Namespace namespace : rotating(rows)) {
      lines.add(
          "/%s has a new key: %d %% of its file keys are wrapped anew"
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
