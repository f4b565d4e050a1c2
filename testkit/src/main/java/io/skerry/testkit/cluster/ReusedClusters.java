package io.skerry.testkit.cluster;

import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Owns the clusters of [ExclusiveCluster] and [FaultCluster], and resets them between test
/// classes.
final class ReusedClusters implements ParameterResolver {
  /// Shortened because a new leader treats all files as open for this long, so that deleted files
  /// still count toward usage.
  private static final int OPEN_FILE_LEASE_MILLIS = 5_000;

  private static final ExtensionContext.Namespace STORE =
      ExtensionContext.Namespace.create(ReusedClusters.class);

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == LocalCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    boolean separate = context.getRequiredTestClass().isAnnotationPresent(ExclusiveCluster.class);
    return context
        .getRoot()
        .getStore(STORE)
        .computeIfAbsent(
            separate ? ExclusiveCluster.class : FaultCluster.class,
            key ->
                new ReusedCluster(
                    TemporaryCluster.start(separate ? spec().withProcesses() : spec())),
            ReusedCluster.class)
        .prepareFor(context.getRequiredTestClass());
  }

  private static ClusterSpec spec() {
    return ClusterSpec.standard()
        .withStorage(ExclusiveCluster.STORAGE_NODES)
        .withSites(3)
        .withSetting("openFileLease", OPEN_FILE_LEASE_MILLIS + "ms");
  }

  private static final class ReusedCluster implements AutoCloseable {
    private final TemporaryCluster running;
    private Optional<Class<?>> currentClass = Optional.empty();

    ReusedCluster(TemporaryCluster running) {
      this.running = running;
    }

    LocalCluster prepareFor(Class<?> testClass) {
      if (!currentClass.equals(Optional.of(testClass))) {
        running.cluster().reset();
        running.cluster().awaitAllUp();
        currentClass = Optional.of(testClass);
      }
      return running.cluster();
    }

    @Override
    public void close() {
      running.close();
    }
  }
}
