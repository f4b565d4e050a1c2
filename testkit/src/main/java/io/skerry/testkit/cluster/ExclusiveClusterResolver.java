package io.skerry.testkit.cluster;

import static org.awaitility.Awaitility.await;

import io.skerry.client.Skerry;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Owns the cluster of [ExclusiveCluster] and resets it between test classes.
final class ExclusiveClusterResolver implements ParameterResolver {
  /// Shortened because a new leader treats all files as open for this long, so that deleted files
  /// still count toward usage.
  private static final int HOLD_MILLIS = 5_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private static final ExtensionContext.Namespace OURS =
      ExtensionContext.Namespace.create(ExclusiveClusterResolver.class);

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == LocalCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return context
        .getRoot()
        .getStore(OURS)
        .computeIfAbsent(
            Reused.class,
            key -> new Reused(TemporaryCluster.start(spec().withProcesses())),
            Reused.class)
        .to(context.getRequiredTestClass());
  }

  static ClusterSpec spec() {
    return ClusterSpec.standard()
        .withStorage(ExclusiveCluster.STORAGE_NODES)
        .withSites(3)
        .withSetting("openFileLease", HOLD_MILLIS + "ms");
  }

  /// Waits until all servers are up. A server restarted by the previous test class may still be
  /// starting, and killing another one would then lose the quorum.
  static void awaitAllUp(LocalCluster cluster) {
    long since = System.nanoTime();
    try (Skerry admin = cluster.connect("admin")) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(
              () -> {
                Duration waited = Duration.ofNanos(System.nanoTime() - since);
                return admin.cluster().describe().nodes().stream()
                        .allMatch(node -> node.lastSeenAgo().compareTo(waited) < 0)
                    && admin.cluster().health().problems().stream()
                        .noneMatch(problem -> problem.subject().startsWith("metadata server "));
              });
    }
  }

  private static final class Reused implements AutoCloseable {
    private final TemporaryCluster running;
    private Optional<Class<?>> borrower = Optional.empty();

    Reused(TemporaryCluster running) {
      this.running = running;
    }

    LocalCluster to(Class<?> tests) {
      if (!borrower.equals(Optional.of(tests))) {
        running.cluster().tidy();
        awaitAllUp(running.cluster());
        borrower = Optional.of(tests);
      }
      return running.cluster();
    }

    @Override
    public void close() {
      running.close();
    }
  }
}
