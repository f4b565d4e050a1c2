package io.skerry.worker;

import io.skerry.daemon.config.WorkerConfig;
import io.skerry.daemon.runtime.Daemon;
import io.skerry.proto.types.Role;
import java.time.Clock;

/// Runs a worker until it is told to stop: `Main --config FILE`. Exits with 0 after SIGTERM, 1 when
/// it refuses to run (one line on standard error says why), 2 for wrong arguments.
public final class Main {
  private Main() {}

  public static void main(String[] arguments) throws InterruptedException {
    Daemon.run(
        Role.WORKER,
        arguments,
        file -> Daemon.serve(WorkerServer.start(WorkerConfig.read(file), Clock.systemUTC())));
  }
}
