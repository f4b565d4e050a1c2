package io.skerry.metadata.maintenance.rekey;

import io.skerry.metadata.command.keys.RewrapFileKeys;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.View;
import java.util.Optional;

/// Progress of rewrapping a namespace's file keys with its current key.
///
/// @param through highest file key ID processed, counted from the lowest in use
/// @param last highest file key ID allocated, likewise
/// @param done whether no file key is wrapped by a retired key
public record RewrapProgress(long through, long last, boolean done) {
  private static final int FULL_PERCENT = 100;

  /// Reads the progress from the local replica of the namespace's group.
  public static RewrapProgress of(Namespace namespace, LocalGroups groups) {
    Optional<GroupReplica> replica = groups.group(namespace.group());
    if (replica.isEmpty()) {
      return new RewrapProgress(0, 0, /* done= */ false);
    }
    try (View view = replica.get().appliedView()) {
      long skipped =
          view.scan(FileKey.of(namespace.id()), 1).stream().mapToLong(it -> it.id() - 1).sum();
      return new RewrapProgress(
          Math.max(0, view.counter(Counter.Kind.KEYS_REWRAPPED, namespace.id()) - skipped),
          view.counter(Counter.Kind.FILE_KEY, namespace.id()) - skipped,
          RewrapFileKeys.isComplete(view, namespace));
    }
  }

  public int percent() {
    return done
        ? FULL_PERCENT
        : last == 0 ? 0 : (int) Math.min(FULL_PERCENT - 1, through * FULL_PERCENT / last);
  }
}
