package io.skerry.metadata.simulation;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.fs.RestoreTrash;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.rules.permission.Caller;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// Draws what somebody wants back from the trash, or wants to be rid of.
final class RandomTrash {
  private final Random random;
  private final ModelTrash trash;

  RandomTrash(Random random, ModelTrash trash) {
    this.random = random;
    this.trash = trash;
  }

  NamespaceCommand next(long now, Caller caller, RandomTargets at) {
    if (random.nextInt(4) == 0) {
      List<Long> numbers = new ArrayList<>(List.of(number(), number()));
      if (random.nextInt(10) == 0) {
        numbers = Collections.nCopies(EmptyTrash.MAX_ENTRIES + 1, number());
      }
      return new EmptyTrash(now, caller, Scene.NAMESPACE, numbers);
    }
    boolean elsewhere = random.nextInt(3) == 0;
    return new RestoreTrash(
        now,
        caller,
        Scene.NAMESPACE,
        number(),
        elsewhere ? Optional.of(at.freeSpot()) : Optional.empty());
  }

  /// Mostly of something that is there.
  private long number() {
    List<Long> numbers = trash.numbers();
    return numbers.isEmpty() || random.nextInt(15) == 0
        ? 1 + random.nextInt(100)
        : numbers.get(random.nextInt(numbers.size()));
  }

  /// The service looks for what is old enough, at times by a clock that was set back.
  ExpireTrash expiry(long now) {
    long age = random.nextInt(3_000) * 1_000_000L;
    int rows = 1 + random.nextInt(5);
    long witness = trash.numbers().stream().skip(2).findFirst().orElse(0L);
    long clock = rows == 5 ? now - age : now;
    return new ExpireTrash(clock, Scene.NAMESPACE, now - age, rows, witness);
  }
}
