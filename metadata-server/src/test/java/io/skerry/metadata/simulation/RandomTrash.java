package io.skerry.metadata.simulation;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.fs.RestoreTrash;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.rules.permission.Caller;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// Generates random commands that restore, delete or expire trash entries.
final class RandomTrash {
  private final Random random;
  private final ModelTrash trash;

  RandomTrash(Random random, ModelTrash trash) {
    this.random = random;
    this.trash = trash;
  }

  NamespaceCommand next(long now, Caller caller, RandomTargets targets) {
    if (random.nextInt(4) == 0) {
      // The outcome does not say which entries the model's missing versions have kept.
      List<Long> entryIds =
          ModelRules.purgesAll(caller) ? List.of(entryId(), entryId()) : List.of(entryId());
      if (random.nextInt(10) == 0) {
        entryIds = Collections.nCopies(EmptyTrash.MAX_ENTRIES + 1, entryId());
      }
      return new EmptyTrash(now, caller, MetadataFixture.NAMESPACE, entryIds);
    }
    boolean elsewhere = random.nextInt(3) == 0;
    return new RestoreTrash(
        now,
        caller,
        MetadataFixture.NAMESPACE,
        entryId(),
        elsewhere ? Optional.of(targets.newPath()) : Optional.empty());
  }

  /// Returns an entry ID that usually exists.
  private long entryId() {
    List<Long> entryIds = trash.entryIds();
    return entryIds.isEmpty() || random.nextInt(15) == 0
        ? 1 + random.nextInt(100)
        : entryIds.get(random.nextInt(entryIds.size()));
  }

  /// Returns an expiry command, sometimes with a clock that has jumped backward.
  ExpireTrash expiry(long now) {
    long age = random.nextInt(3_000) * 1_000_000L;
    int rows = 1 + random.nextInt(5);
    long witness = trash.entryIds().stream().skip(2).findFirst().orElse(0L);
    long clock = rows == 5 ? now - age : now;
    return new ExpireTrash(clock, MetadataFixture.NAMESPACE, now - age, rows, witness);
  }
}
