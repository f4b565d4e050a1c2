package io.skerry.storage.server;

import io.skerry.daemon.config.StorageConfig;
import io.skerry.daemon.runtime.Daemon;
import io.skerry.daemon.runtime.ResourceExhaustion;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.types.Role;
import java.nio.file.Path;
import java.time.Duration;

/// Runs a storage node until it is told to stop: `Main --config FILE`. Exits with 0 after SIGTERM,
/// 1 when it refuses to run or its disk has failed (one line on standard error says why), 2 for
/// wrong arguments.
public final class Main {
  /// A node whose disk fails is started again if it has served for so long. If it fails sooner, the
  /// last start was no cure: it stays away, and others take its place.
  private static final Duration MIN_SERVED = Duration.ofHours(1);

  private static final Duration MAX_NOTES = Duration.ofSeconds(5);

  private Main() {}

  public static void main(String[] arguments) throws InterruptedException {
    Daemon.run(Role.STORAGE, arguments, Main::run);
  }

  private static void run(Path file) throws StartRefusedException, InterruptedException {
    long began = System.nanoTime();
    StorageServer server = StorageServer.start(StorageConfig.read(file));
    Daemon.serve(server);
    String failure = server.awaitFailure();
    if (System.nanoTime() - began >= MIN_SERVED.toNanos()
        || ResourceExhaustion.ofDescriptors(failure)) {
      // Exit so that the service manager restarts the node.
      boolean _ = Thread.ofPlatform().daemon().start(server::prepareNextStart).join(MAX_NOTES);
      Daemon.fail(Role.STORAGE, failure + "; a new start may help");
    }
  }
}
