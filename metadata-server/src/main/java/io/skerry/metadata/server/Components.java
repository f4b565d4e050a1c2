package io.skerry.metadata.server;

import io.grpc.Server;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.leader.PeriodicTaskRunner;
import io.skerry.metadata.leader.StepDownOnShutdown;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The running parts of a server, which are closed in reverse order.
final class Components implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataServer.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<Server> listeners = new ArrayList<>();

  PeriodicTaskRunner runner(LocalGroups groups, int threads) {
    PeriodicTaskRunner runner = register(new PeriodicTaskRunner(threads));
    runner.watch(groups);
    return runner;
  }

  <T extends AutoCloseable> T register(T component) {
    opened.push(component);
    return component;
  }

  void registerServer(Server server) {
    listeners.add(server);
    opened.push(() -> {
      server.shutdown();
      if (!server.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        // Resetting the remaining streams needs the executor, which is closed next.
        server.shutdownNow().awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      }
    });
  }

  /// Stops without transferring leadership, so that the other servers see a failure and elect.
  void abort() {
    opened.removeIf(StepDownOnShutdown.class::isInstance);
    listeners.forEach(Server::shutdownNow);
    close();
  }

  @Override
  public void close() {
    while (!opened.isEmpty()) {
      AutoCloseable component = opened.pop();
      try {
        if (component instanceof ExecutorService executor) {
          executor.shutdownNow();
        } else {
          component.close();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (Exception e) {
        LOG.atWarn().setCause(e).log("failed to close a component");
      }
    }
  }
}
