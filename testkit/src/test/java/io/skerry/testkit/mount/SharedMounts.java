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
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Mounts of the shared cluster's `/demo` by alice, started when the first test wants them and
/// taken away after the last: a process that has been at work answers several times faster than a
/// new one. Only for tests that leave the mounts alone and keep to a folder of their own.
final class SharedMounts implements ParameterResolver {
  private static final ExtensionContext.Namespace OURS =
      ExtensionContext.Namespace.create(SharedMounts.class);

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Running.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return context
        .getRoot()
        .getStore(OURS)
        .computeIfAbsent(Running.class, key -> new Running(), Running.class);
  }

  /// Those that run, by name.
  static final class Running implements AutoCloseable {
    private final Map<String, MountProcess> mounts = new TreeMap<>();
    private final List<Path> directories = new ArrayList<>();

    /// Where `/demo` is mounted under this name.
    synchronized Path dir(LocalCluster cluster, String name) throws IOException {
      MountProcess known = mounts.get(name);
      if (known == null) {
        Path directory = Files.createTempDirectory("skerry-mount-");
        directories.add(directory);
        known =
            MountProcess.start(
                cluster, "alice", "/demo", directory.resolve(name), directory.resolve("home"));
        mounts.put(name, known);
      }
      return known.dir();
    }

    @Override
    public synchronized void close() {
      mounts.values().forEach(MountProcess::close);
      directories.forEach(Running::delete);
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
