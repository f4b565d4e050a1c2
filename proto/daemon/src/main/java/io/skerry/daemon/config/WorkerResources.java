package io.skerry.daemon.config;

import java.util.Optional;

/// The concurrency of a worker.
public record WorkerResources(
    @Key(
            doc = "Tasks that run at once; each needs 256MiB of heap." + SharedKeys.SIZED,
            min = "1",
            max = "8")
        Optional<Integer> tasks) {
  private static final long HEAP_PER_TASK = 256 << 20;

  /// Lets one task read and hash a pack while another waits for an external store.
  private static final int MIN_WANTED_TASKS = 2;

  /// The values in effect.
  public record Sizes(int tasks) {}

  /// Derives the values that are not configured.
  public Sizes resolve(Machine machine) {
    long wanted = Math.max(MIN_WANTED_TASKS, machine.usableCores() / 2);
    return new Sizes(
        tasks.orElse(Math.clamp(Math.min(wanted, machine.heapBytes() / HEAP_PER_TASK), 1, 8)));
  }
}
