package io.skerry.metadata.rpc.worker;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.rpc.Failure;
import org.junit.jupiter.api.Test;

/// P5: a worker replaces what it was given, and nothing else.
final class P5GivenTasksTest {
  private final GivenTasks<Integer> tasks = new GivenTasks<>();

  @Test
  void onlyTheLastTasksOfThisWorkerCount() {
    for (int task = 0; task < 100; task++) {
      tasks.give(Scene.ALICE, task);
    }
    tasks.require(Scene.ALICE, 99);
    tasks.require(Scene.ALICE, 99); // its request is repeated
    assertThrows(Failure.class, () -> tasks.require(Scene.ALICE, 100));
    assertThrows(Failure.class, () -> tasks.require(Scene.ALICE, 0));
    assertThrows(Failure.class, () -> tasks.require(Scene.BOB, 99));
  }
}
