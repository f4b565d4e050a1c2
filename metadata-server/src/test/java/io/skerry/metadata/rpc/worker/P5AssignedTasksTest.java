package io.skerry.metadata.rpc.worker;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.rpc.RpcException;
import org.junit.jupiter.api.Test;

/// P5: a worker can commit only the tasks assigned to it.
final class P5AssignedTasksTest {
  private final AssignedTasks<Integer> tasks = new AssignedTasks<>();

  @Test
  void onlyRecentTasksOfSameWorkerAreAccepted() {
    int last = AssignedTasks.MAX_TASKS_PER_WORKER;
    for (int task = 0; task <= last; task++) {
      tasks.assign(MetadataFixture.ALICE, task);
    }
    tasks.requireAssigned(MetadataFixture.ALICE, last);
    tasks.requireAssigned(MetadataFixture.ALICE, last); // a retry
    assertThrows(RpcException.class, () -> tasks.requireAssigned(MetadataFixture.ALICE, last + 1));
    assertThrows(RpcException.class, () -> tasks.requireAssigned(MetadataFixture.ALICE, 0));
    assertThrows(RpcException.class, () -> tasks.requireAssigned(MetadataFixture.BOB, last));
  }
}
