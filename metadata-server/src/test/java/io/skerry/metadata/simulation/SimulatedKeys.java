package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.keys.RewrapFileKeys;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.MemoryStore;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/// Rotations of the namespace's key at random, while file keys come and go: when a pass through
/// them is done, none may be left under a former key, for that goes then. Seldom the key is
/// destroyed, and the namespace goes on with a new one.
final class SimulatedKeys {
  private static final byte[] KEY = new byte[40];

  /// More file keys than there ever are.
  private static final int WHOLE = 10_000;

  private final Random random;
  private final ModelSessions model;
  private int rotations;

  SimulatedKeys(Random random, ModelSessions model) {
    this.random = random;
    this.model = model;
  }

  /// What the service does by itself while requests are on their way: at times a whole rotation.
  void keepHouse(MemoryStore store, Consumer<Command> service) {
    if (random.nextInt(2_000) == 0) {
      service.accept(adoption(present(store).withKey(new byte[0], present(store).keyVersion())));
      model.keysLost =
          store
              .get(Counter.key(Counter.Kind.FILE_KEY, Scene.NAMESPACE))
              .map(Counter::value)
              .orElse(0L);
      service.accept(rotate(store));
    } else if (random.nextInt(30) == 0) {
      service.accept(rotate(store));
    }
    int maxKeys = random.nextInt(4) == 0 ? WHOLE : 1 + random.nextInt(30);
    if (random.nextInt(4) == 0) {
      RewrapFileKeys.next(
              store,
              present(store),
              maxKeys,
              key -> lost(key) ? Optional.empty() : Optional.of(KEY))
          .ifPresent(service);
    }
  }

  private Command rotate(MemoryStore store) {
    rotations++;
    return adoption(present(store).withKey(KEY, present(store).keyVersion() + 1));
  }

  private boolean lost(FileKey key) {
    return key.id() <= model.keysLost;
  }

  private static Command adoption(Namespace anew) {
    ImportClusterMap now = Scene.adoption(1);
    return new ImportClusterMap(5, 1, now.cluster(), 0, List.of(), List.of(), List.of(anew));
  }

  private static Namespace present(MemoryStore store) {
    return store.get(Namespace.key(Scene.NAMESPACE)).orElseThrow();
  }

  /// Whether a request may have brought a file key that was wrapped before a rotation.
  boolean rotated() {
    return rotations > 0;
  }

  void check(MemoryStore store) {
    Namespace namespace = present(store);
    boolean done = RewrapFileKeys.isComplete(store, namespace);
    for (FileKey key : store.all(FileKey.class)) {
      int version = key.wrapped().version();
      assertTrue(
          (done && !lost(key))
              ? version == namespace.keyVersion()
              : version <= namespace.keyVersion(),
          () -> key + " is under version " + version + " after the pass for " + namespace);
    }
  }
}
