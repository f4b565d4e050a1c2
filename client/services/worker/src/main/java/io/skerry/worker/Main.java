package io.skerry.worker;

import io.skerry.daemon.config.WorkerConfig;
import io.skerry.daemon.runtime.Daemon;
import io.skerry.proto.types.Role;
import java.time.Clock;

/// Entry point of the worker: `Main --config FILE`. Exits with 0 after SIGTERM, 1 if it cannot run
/// (with the reason on standard error), and 2 on a usage error.
public final class Main {
  private Main() {}

  public static void main(String[] arguments) throws InterruptedException {
    Daemon.run(
        Role.WORKER,
        arguments,
        file -> Daemon.serve(WorkerServer.start(WorkerConfig.read(file), Clock.systemUTC())));
  }
}
