package io.skerry.testkit.cluster;

import io.skerry.daemon.config.ConfigException;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.config.WorkerConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.raft.NodeTuning;
import io.skerry.metadata.server.MetadataServer;
import io.skerry.proto.health.RefusalCode;
import io.skerry.provision.ServerRole;
import io.skerry.storage.server.StorageServer;
import io.skerry.worker.WorkerServer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One run of a production server inside the test JVM. It logs to the test's output.
final class InProcessServer {
  private static final Duration PORT_TIMEOUT = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(InProcessServer.class);

  private final Path config;
  private Runnable stop = () -> {};
  private Runnable abort = () -> {};
  private volatile boolean alive = true;

  private interface Admission {
    void await() throws Exception;
  }

  InProcessServer(Path config) {
    this.config = config;
  }

  /// Opens the server's ports and data. Does not wait until the cluster has admitted it.
  synchronized void start(ServerRole role) {
    long deadline = System.nanoTime() + PORT_TIMEOUT.toNanos();
    while (true) {
      try {
        open(role);
        return;
      } catch (ConfigException | StartRefusedException e) {
        // A closed port can stay bound briefly, as while another test spawns a process.
        if (!(e instanceof StartRefusedException refusal)
            || refusal.code() != RefusalCode.PORT_UNAVAILABLE
            || System.nanoTime() - deadline > 0) {
          throw new IllegalStateException(config + ": " + e.getMessage(), e);
        }
        LockSupport.parkNanos(PORT_TIMEOUT.toNanos() / 100);
      }
    }
  }

  private void open(ServerRole role) throws ConfigException, StartRefusedException {
    if (role == ServerRole.METADATA) {
      NodeTuning.prepareProcess();
      var server =
          MetadataServer.start(MetadataConfig.read(config), InstantSource.system(), this::fail);
      stop = server::close;
      abort = server::abort;
    } else if (role == ServerRole.STORAGE) {
      var server = StorageServer.start(config);
      stop = server::close;
      abort = server::abort;
      inBackground(server::awaitReady);
    } else {
      var server = WorkerServer.start(WorkerConfig.read(config), Clock.systemUTC());
      stop = server::close;
      abort = server::close;
      inBackground(server::awaitReady);
    }
  }

  private void inBackground(Admission admission) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            admission.await();
          } catch (Exception e) {
            fail(e);
          }
        });
  }

  /// Stops on another thread, because the caller may be one of the server's own.
  private void fail(Throwable cause) {
    LOG.error("{} has failed", config, cause);
    Thread.ofPlatform().daemon().start(() -> stop(/* graceful= */ true));
  }

  boolean isAlive() {
    return alive;
  }

  synchronized void stop(boolean graceful) {
    if (alive) {
      (graceful ? stop : abort).run();
      alive = false;
    }
  }
}
