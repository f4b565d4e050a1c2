package io.skerry.metadata.command.store;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Marks an external store as removed, unless a namespace, the backup schedule or a backup uses it.
/// Its packs are in other metadata groups, so the caller must check those.
public record RemoveStore(Caller caller, String name) implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    state.put(check(state).asRemoved());
    return Outcome.done();
  }

  /// Checks that the command would succeed, and returns the store.
  public ExternalStore check(StateReader state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    AccountName.requireNamespace(name);
    ExternalStore store =
        state.scanAll(ExternalStore.all()).stream()
            .filter(it -> !it.removed() && it.name().equals(name))
            .findAny()
            .orElseThrow(() ->
                new RejectedException(
                    ErrorCode.NOT_FOUND, "no such store: " + name + "; see: skerry store list"));
    List<String> uses = uses(state, store.id());
    if (!uses.isEmpty()) {
      throw invalid("store " + name + " is in use: " + String.join("; ", uses));
    }
    return store;
  }

  private static List<String> uses(StateReader state, int store) {
    List<String> uses = new ArrayList<>();
    for (Namespace namespace : state.scanAll(Namespace.all())) {
      if (namespace.tiering().filter(it -> it.store() == store).isPresent()) {
        uses.add(
            "/%s keeps data there (%s)"
                .formatted(
                    namespace.name(),
                    ShellCommand.of("skerry namespace set %s store=none", namespace.name())));
      }
    }
    if (state.counter(Counter.Kind.BACKUP_STORE, 0) == store) {
      uses.add("scheduled backups go there (skerry backup schedule --off)");
    }
    String backups =
        state.scanAll(Backup.all()).stream()
            .filter(it -> it.store() == store)
            .map(it -> Long.toString(it.id()))
            .collect(Collectors.joining(", "));
    if (!backups.isEmpty()) {
      uses.add("it holds the backups " + backups + " (skerry backup release ID)");
    }
    return uses;
  }
}
