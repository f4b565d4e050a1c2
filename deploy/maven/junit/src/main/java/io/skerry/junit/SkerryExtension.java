package io.skerry.junit;

import io.skerry.client.Skerry;
import java.nio.file.FileSystem;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Supplies tests with the [shared server][SkerryServer#shared]. Needs JUnit 5.13 or later.
///
/// ```java
/// @ExtendWith(SkerryExtension.class)
/// class ReportsTest {
///   @Test
///   void writesReport(SkerryServer server, Skerry client, FileSystem files, S3Endpoint s3) {}
/// }
/// ```
///
/// Each `Skerry` and `java.nio.file.FileSystem` parameter is a new connection of
/// [SkerryServer#USER]. It is closed after the test, or after the class for a `@BeforeAll` method.
/// Each [S3Endpoint] is a new bucket. Tests can run in parallel, but see each other's files: use
/// [SkerryServer#newDirectory].
public final class SkerryExtension implements BeforeAllCallback, ParameterResolver {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(SkerryExtension.class);

  private static final Map<Class<?>, Function<SkerryServer, Object>> PARAMETERS =
      Map.of(
          SkerryServer.class, server -> server,
          Skerry.class, server -> server.connect(SkerryServer.USER),
          FileSystem.class, server -> server.newFileSystem(SkerryServer.USER),
          S3Endpoint.class, SkerryServer::newBucket);

  /// Called by JUnit.
  public SkerryExtension() {}

  /// Starts the server, so that this does not count toward the timeout of a test.
  @Override
  public void beforeAll(ExtensionContext context) {
    SkerryServer.shared();
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return PARAMETERS.containsKey(parameter.getParameter().getType());
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Object value =
        Objects.requireNonNull(PARAMETERS.get(parameter.getParameter().getType()))
            .apply(SkerryServer.shared());
    if (value instanceof AutoCloseable resource) {
      context.getStore(NAMESPACE).put(new Object(), resource);
    }
    return value;
  }
}
