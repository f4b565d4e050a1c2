package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Keeps backups from taking a namespace's data to a site that its constraint excludes.
public final class BackupSites {
  private BackupSites() {}

  /// Requires that the store exists and that every namespace may be backed up to it.
  public static void requireAllPermit(StateReader root, int id) throws RejectedException {
    ExternalStore store =
        root.get(ExternalStore.key(id))
            .filter(it -> !it.removed())
            .orElseThrow(() -> notFound("The store was removed; see skerry store list"));
    for (Namespace namespace : root.scanAll(Namespace.all())) {
      if (!store.mayHold(namespace)) {
        throw notPermitted(
            "%s; use a store at such a site, or allow this one: %s"
                .formatted(
                    conflict(namespace, store),
                    ShellCommand.of(
                        "skerry namespace set %s store=%s", namespace.name(), store.name())));
      }
    }
  }

  /// Requires that a new or changed namespace does not prevent scheduled or running backups.
  public static void requireCompatible(StateReader root, Namespace namespace)
      throws RejectedException {
    List<Integer> targets = new ArrayList<>();
    targets.add((int) root.counter(Counter.Kind.BACKUP_STORE, 0));
    root.scanAll(Backup.all()).stream()
        .filter(Backup::isUnfinishedInStore)
        .forEach(backup -> targets.add(backup.store()));
    for (int id : targets) {
      Optional<ExternalStore> store = root.get(ExternalStore.key(id)).filter(it -> !it.removed());
      if (store.isPresent() && !store.get().mayHold(namespace)) {
        throw notPermitted(
            "%s; allow it with the setting store=%s, or stop the backups to that store"
                .formatted(conflict(namespace, store.get()), store.get().name()));
      }
    }
  }

  private static String conflict(Namespace namespace, ExternalStore store) {
    return "Backups would copy /%s to store %s, which is not at one of its sites (%s)"
        .formatted(
            namespace.name(), store.name(), String.join(", ", namespace.policy().sites().names()));
  }
}
