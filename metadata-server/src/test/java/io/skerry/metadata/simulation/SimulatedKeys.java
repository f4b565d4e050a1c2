package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.keys.RewrapFileKeys;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.MemoryStore;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/// Rotates the namespace key at random while file keys are created and deleted. After a rewrap
/// pass, no file key may depend on a retired key, because retired keys are then dropped. Rarely,
/// the namespace key is erased and replaced.
final class SimulatedKeys {
  private static final byte[] KEY = new byte[40];

  /// A batch size that covers all file keys.
  private static final int ALL_KEYS = 10_000;

  private final Random random;
  private final ModelSessions model;
  private int rotations;

  SimulatedKeys(Random random, ModelSessions model) {
    this.random = random;
    this.model = model;
  }

  /// Runs background key operations, sometimes a complete rotation, while requests are in flight.
  void step(MemoryStore store, Consumer<Command> service) {
    if (random.nextInt(2_000) == 0) {
      service.accept(
          importNamespace(
              currentNamespace(store).withKey(new byte[0], currentNamespace(store).keyVersion())));
      model.lastErasedKey = store.counter(Counter.Kind.FILE_KEY, MetadataFixture.NAMESPACE);
      service.accept(rotate(store));
    } else if (random.nextInt(30) == 0) {
      service.accept(rotate(store));
    }
    int maxKeys = random.nextInt(4) == 0 ? ALL_KEYS : 1 + random.nextInt(30);
    if (random.nextInt(4) == 0) {
      RewrapFileKeys.next(
              store,
              currentNamespace(store),
              maxKeys,
              key -> isErased(key) ? Optional.empty() : Optional.of(KEY))
          .ifPresent(service);
    }
  }

  private Command rotate(MemoryStore store) {
    rotations++;
    return importNamespace(
        currentNamespace(store).withKey(KEY, currentNamespace(store).keyVersion() + 1));
  }

  private boolean isErased(FileKey key) {
    return key.id() <= model.lastErasedKey;
  }

  private static Command importNamespace(Namespace namespace) {
    ImportClusterMap map = MetadataFixture.clusterMapImport(1);
    return new ImportClusterMap(5, 1, map.cluster(), 0, List.of(), List.of(), List.of(namespace));
  }

  private static Namespace currentNamespace(MemoryStore store) {
    return store.get(Namespace.key(MetadataFixture.NAMESPACE)).orElseThrow();
  }

  /// Returns whether a request may carry a file key that was wrapped before a rotation.
  boolean hasRotated() {
    return rotations > 0;
  }

  void check(MemoryStore store) {
    Namespace namespace = currentNamespace(store);
    boolean done = RewrapFileKeys.isComplete(store, namespace);
    for (FileKey key : store.all(FileKey.class)) {
      int version = key.wrapped().version();
      assertTrue(
          (done && !isErased(key))
              ? version == namespace.keyVersion()
              : version <= namespace.keyVersion(),
          () -> key + " is wrapped by version " + version + " after rewrapping " + namespace);
    }
  }
}
