package io.skerry.client.internal.time;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;

/// The threads with which the clients of one gateway renew their leases and certificates. Without
/// sharing, every active key would keep four threads. They start on demand.
///
/// @param timer must not block
/// @param workers not limited, so that an unavailable server delays no other renewal; each session
///   and certificate has at most one task
public record SharedThreads(ScheduledThreadPoolExecutor timer, ExecutorService workers)
    implements AutoCloseable {
  public static SharedThreads create() {
    return new SharedThreads(
        Timers.newScheduler("skerry-shared-timer"),
        Executors.newCachedThreadPool(task -> Timers.newDaemon("skerry-shared-renewal", task)));
  }

  @Override
  public void close() {
    timer.shutdownNow();
    workers.shutdownNow();
  }
}
