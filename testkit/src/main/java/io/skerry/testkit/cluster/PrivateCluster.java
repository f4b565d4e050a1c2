package io.skerry.testkit.cluster;

import java.util.Objects;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Gives a test class its own in-process cluster as a parameter, with the topology of
/// [ExclusiveCluster]. The tests may kill and stop its servers.
public final class PrivateCluster implements BeforeAllCallback, ParameterResolver {
  private static final ExtensionContext.Namespace STORE =
      ExtensionContext.Namespace.create(PrivateCluster.class);

  @Override
  public void beforeAll(ExtensionContext context) {
    TemporaryCluster started = TemporaryCluster.start(ExclusiveClusterResolver.spec());
    context.getStore(STORE).put(TemporaryCluster.class, started);
    ExclusiveClusterResolver.awaitAllUp(started.cluster());
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == LocalCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return Objects.requireNonNull(
            context.getStore(STORE).get(TemporaryCluster.class, TemporaryCluster.class))
        .cluster();
  }
}
