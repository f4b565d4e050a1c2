package io.skerry.metadata.maintenance.rekey;

import io.skerry.metadata.command.keys.RewrapFileKeys;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.security.KeyRing;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts the file keys of a data group under the present keys of its namespaces, in small steps that
/// others hardly notice. How far it has come is a row: another leader goes on there. One thread.
public final class FileKeyRewrapper {
  private static final Logger LOG = LoggerFactory.getLogger(FileKeyRewrapper.class);

  /// A step of so many keys takes some milliseconds of the commit loop and of this thread each.
  private static final int KEYS = 500;

  /// Steps of one run, of which there are two a second: 8,000 keys a second.
  private static final int MAX_STEPS = 8;

  private final GroupReplica replica;
  private final RootGroupCache directory;
  private final KeyRing keys;

  /// Versions, by namespace, that are known to wrap all file keys.
  private final Map<Integer, Integer> done = new HashMap<>();

  public FileKeyRewrapper(GroupReplica replica, RootGroupCache directory, KeyRing keys) {
    this.replica = replica;
    this.directory = directory;
    this.keys = keys;
  }

  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    for (int step = 0; step < MAX_STEPS && replica.leading(); step++) {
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
            .log("all file keys are under the present key");
      }
    }
  }

  private Optional<RewrapFileKeys> next() {
    for (Namespace namespace : directory.current().namespaces()) {
      if (namespace.group() == replica.group()
          && namespace.keyVersion() > 1
          && !namespace.erased()
          && done.getOrDefault(namespace.id(), 1) < namespace.keyVersion()) {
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
      if (RewrapFileKeys.done(view, namespace)) {
        done.put(namespace.id(), namespace.keyVersion());
        return Optional.empty();
      }
      return RewrapFileKeys.next(view, namespace, KEYS, key -> keys.rewrap(key, namespace));
    }
  }
}
