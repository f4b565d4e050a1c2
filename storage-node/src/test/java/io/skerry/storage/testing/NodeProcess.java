package io.skerry.storage.testing;

import static org.awaitility.Awaitility.await;

import io.skerry.storage.server.Main;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs a storage node in a separate process with the minimum supported heap.
public final class NodeProcess implements AutoCloseable {
  private final TestNodeDirectory dir;
  private final Process process;

  private NodeProcess(TestNodeDirectory dir, Process process) {
    this.dir = dir;
    this.process = process;
  }

  /// Starts the process and waits for its `ready` line.
  public static NodeProcess startAndAwaitReady(TestNodeDirectory dir) {
    NodeProcess node = start(dir);
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() ->
            Files.readString(dir.directory().resolve("log")).contains("\"message\":\"ready\""));
    return node;
  }

  public static NodeProcess start(TestNodeDirectory dir) {
    try {
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Xmx128m",
                  "-XX:+UseSerialGC",
                  "-XX:TieredStopAtLevel=1",
                  "-Dio.netty.jfr.enabled=false",
                  "-XX:+ExitOnOutOfMemoryError",
                  "--enable-native-access=ALL-UNNAMED",
                  "--sun-misc-unsafe-memory-access=allow",
                  "-Dlogback.configurationFile=logback.xml",
                  "-cp",
                  System.getProperty(
                      "surefire.test.class.path", System.getProperty("java.class.path")),
                  Main.class.getName(),
                  "--config",
                  dir.config().toString())
              .redirectOutput(dir.directory().resolve("log").toFile())
              .redirectError(dir.directory().resolve("error").toFile())
              .start();
      return new NodeProcess(dir, process);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /// Returns the lines written to standard error.
  public List<String> errors() throws IOException {
    return Files.readAllLines(dir.directory().resolve("error"));
  }

  /// Sends SIGTERM and returns the exit code.
  public int stop() throws InterruptedException {
    process.destroy();
    return exitCode();
  }

  /// Waits for the process to exit and returns its exit code.
  public int exitCode() throws InterruptedException {
    if (!process.waitFor(60, TimeUnit.SECONDS)) {
      throw new IllegalStateException("timed out waiting for the node to exit");
    }
    return process.exitValue();
  }

  /// Sends SIGKILL and waits for the process to exit.
  public void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    kill();
  }
}
