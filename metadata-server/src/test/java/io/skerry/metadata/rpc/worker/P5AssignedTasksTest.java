package io.skerry.metadata.rpc.worker;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.rpc.RpcException;
import org.junit.jupiter.api.Test;

/// P5: a worker replaces what it was given, and nothing else.
final class P5AssignedTasksTest {
  private final AssignedTasks<Integer> tasks = new AssignedTasks<>();

  @Test
  void onlyTheLastTasksOfThisWorkerCount() {
    for (int task = 0; task < 100; task++) {
      tasks.assign(Scene.ALICE, task);
    }
    tasks.requireAssigned(Scene.ALICE, 99);
    tasks.requireAssigned(Scene.ALICE, 99); // its request is repeated
    assertThrows(RpcException.class, () -> tasks.requireAssigned(Scene.ALICE, 100));
    assertThrows(RpcException.class, () -> tasks.requireAssigned(Scene.ALICE, 0));
    assertThrows(RpcException.class, () -> tasks.requireAssigned(Scene.BOB, 99));
  }
}
