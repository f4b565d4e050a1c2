package io.skerry.testkit.mount;

import io.skerry.testkit.cluster.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Provides mounts of the shared cluster's `/demo` as the user alice, started on first use and
/// unmounted after the last test. A warm mount process is several times faster than a new one.
///
/// Tests must not stop these mounts and must stay within their own directory.
final class SharedMounts implements ParameterResolver {
  private static final ExtensionContext.Namespace STORE_NAMESPACE =
      ExtensionContext.Namespace.create(SharedMounts.class);

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Registry.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return context
        .getRoot()
        .getStore(STORE_NAMESPACE)
        .computeIfAbsent(Registry.class, key -> new Registry(), Registry.class);
  }

  /// Running mounts by name.
  static final class Registry implements AutoCloseable {
    private final Map<String, MountProcess> mounts = new TreeMap<>();
    private final List<Path> directories = new ArrayList<>();

    /// Returns the mount point of the named mount, starting it if necessary.
    synchronized Path dir(LocalCluster cluster, String name) throws IOException {
      MountProcess mount = mounts.get(name);
      if (mount == null) {
        Path directory = Files.createTempDirectory("skerry-mount-");
        directories.add(directory);
        mount =
            MountProcess.start(
                cluster, "alice", "/demo", directory.resolve(name), directory.resolve("home"));
        mounts.put(name, mount);
      }
      return mount.dir();
    }

    synchronized String log(String name) {
      return Objects.requireNonNull(mounts.get(name)).log();
    }

    @Override
    public synchronized void close() {
      mounts.values().forEach(MountProcess::close);
      directories.forEach(Registry::delete);
    }

    private static void delete(Path directory) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
