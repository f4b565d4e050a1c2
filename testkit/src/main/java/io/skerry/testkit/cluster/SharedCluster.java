package io.skerry.testkit.cluster;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Injects a standard cluster that all test classes in a JVM share. It starts on first use and
/// stops at the end of the run. Tests must not inject faults and must use unique paths.
public final class SharedCluster implements ParameterResolver {
  private static final ExtensionContext.Namespace STORE =
      ExtensionContext.Namespace.create(SharedCluster.class);

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == LocalCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return context
        .getRoot()
        .getStore(STORE)
        .computeIfAbsent(
            TemporaryCluster.class,
            key -> TemporaryCluster.start(ClusterSpec.standard()),
            TemporaryCluster.class)
        .cluster();
  }
}
