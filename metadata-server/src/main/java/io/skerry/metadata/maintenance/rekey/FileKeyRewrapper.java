package io.skerry.metadata.maintenance.rekey;

import io.skerry.metadata.command.keys.RewrapFileKeys;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.state.View;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rewraps a data group's file keys with the current namespace keys, in small steps. Progress is
/// persisted, so a new leader resumes the work. Not thread-safe.
public final class FileKeyRewrapper {
  private static final Logger LOG = LoggerFactory.getLogger(FileKeyRewrapper.class);

  /// A step of this size takes a few milliseconds on this thread and again in the commit loop.
  private static final int KEYS_PER_STEP = 500;

  /// Steps per run. At two runs per second, this allows 8,000 keys per second.
  private static final int MAX_STEPS = 8;

  private final GroupReplica replica;
  private final RootGroupCache rootCache;
  private final KeyRing keys;

  /// For each namespace, the key version known to wrap all its file keys.
  private final Map<Integer, Integer> completedVersions = new HashMap<>();

  public FileKeyRewrapper(GroupReplica replica, RootGroupCache rootCache, KeyRing keys) {
    this.replica = replica;
    this.rootCache = rootCache;
    this.keys = keys;
  }

  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    for (int step = 0; step < MAX_STEPS && replica.isLeader(); step++) {
      Optional<RewrapFileKeys> next = next();
      if (next.isEmpty()) {
        return;
      }
      RewrapFileKeys command = next.get();
      ServiceCommands.submit(replica, command);
      if (command.last()) {
        LOG.atInfo()
            .addKeyValue("namespace", command.namespace())
            .addKeyValue("version", command.version())
            .log("file key rewrap completed");
      }
    }
  }

  private Optional<RewrapFileKeys> next() {
    for (Namespace namespace : rootCache.current().namespaces()) {
      if (namespace.group() == replica.group()
          && namespace.keyVersion() > 1
          && !namespace.isErased()
          && completedVersions.getOrDefault(namespace.id(), 1) < namespace.keyVersion()) {
        Optional<RewrapFileKeys> step = step(namespace);
        if (step.isPresent()) {
          return step;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<RewrapFileKeys> step(Namespace namespace) {
    try (View view = replica.appliedView()) {
      if (RewrapFileKeys.isComplete(view, namespace)) {
        completedVersions.put(namespace.id(), namespace.keyVersion());
        return Optional.empty();
      }
      return RewrapFileKeys.next(
          view, namespace, KEYS_PER_STEP, key -> keys.rewrap(key, namespace));
    }
  }
}
