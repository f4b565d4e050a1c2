package io.skerry.testkit.cluster;

import io.skerry.localcluster.ClusterStop;
import io.skerry.localcluster.LocalCluster.Step;
import io.skerry.localcluster.ServerProcess;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// One server of a test cluster. It runs in the test JVM unless [ClusterSpec#withProcesses] selects
/// it; only a separate process has a pid, an environment and a log file, and can be paused.
public final class ClusterNode {
  private static final Duration STOP_DEADLINE = Duration.ofSeconds(20);
  private static final Duration REFUSAL_DEADLINE = Duration.ofMinutes(1);

  private final ServerProcess process;
  private final String name;
  private final Path directory;
  private final Path config;
  private final String heap;
  private final boolean separate;
  private volatile Optional<InProcessServer> inProcess = Optional.empty();
  private Map<String, String> environment = Map.of();
  private boolean recording;
  private volatile long pid;

  /// Creates a node that is not started.
  ClusterNode(LocalLayout layout, LocalNode node, ClusterSpec spec) {
    this.process = new ServerProcess(layout, node);
    this.name = node.name();
    this.directory = layout.node(name);
    this.config = layout.config(node);
    this.heap = spec.heap();
    this.separate = name.matches(spec.processes());
  }

  public String name() {
    return name;
  }

  /// Returns the pid of the most recently started process.
  public long pid() {
    requireSeparate();
    return pid;
  }

  /// Returns the node's role and addresses.
  public LocalNode node() {
    return process.node();
  }

  /// Changes a setting for the next start; see [LocalLayout#configure].
  public void configure(String key, String value) {
    unchecked(() -> process.layout().configure(node(), key, value));
  }

  /// Sets additional environment variables for the next start.
  public void setEnvironment(Map<String, String> variables) {
    requireSeparate();
    environment = Map.copyOf(variables);
  }

  /// Returns the directory that contains the node's `conf`, `data` and `log`.
  public Path directory() {
    return directory;
  }

  public Path log() {
    requireSeparate();
    return process.log();
  }

  public boolean isAlive() {
    return separate ? process.isAlive() : inProcess.filter(InProcessServer::isAlive).isPresent();
  }

  /// Makes the next process write an AOT cache when it exits gracefully.
  void recordCache() {
    recording = true;
  }

  /// Returns the path of the cache requested with [#recordCache].
  Path recordedCache() {
    return directory.resolve("start.aot");
  }

  void start() {
    if (isAlive()) {
      throw new IllegalStateException(name + " is already running");
    }
    if (separate) {
      unchecked(() -> pid = process.start(builder()));
    } else {
      InProcessServer server = new InProcessServer(config);
      server.start(node().role());
      inProcess = Optional.of(server);
    }
  }

  /// The result of a process that exited on its own.
  ///
  /// @param stderr the lines written to standard error
  public record ExitResult(int exitCode, List<String> stderr) {
    public ExitResult {
      stderr = List.copyOf(stderr);
    }
  }

  /// Starts the server as a separate process that is expected to fail, and waits for it to exit.
  ///
  /// @throws IllegalStateException if it is still running after one minute
  public ExitResult startExpectingFailure() {
    if (isAlive()) {
      throw new IllegalStateException(name + " is already running");
    }
    Path stderr = directory.resolve("log").resolve("refusal.err");
    try {
      Files.createDirectories(stderr.getParent());
      Process refused =
          builder()
              .redirectOutput(ProcessBuilder.Redirect.appendTo(process.log().toFile()))
              .redirectError(stderr.toFile())
              .start();
      if (!refused.waitFor(REFUSAL_DEADLINE.toSeconds(), TimeUnit.SECONDS)) {
        refused.destroyForcibly().waitFor();
        throw new IllegalStateException(
            name + " was expected to exit but kept running: " + logTail());
      }
      return new ExitResult(refused.exitValue(), Files.readAllLines(stderr));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the server to exit", e);
    }
  }

  void kill() {
    if (!separate) {
      inProcess.orElseThrow().stop(/* graceful= */ false);
      return;
    }
    unchecked(() -> ClusterStop.kill(List.of(process)));
  }

  /// Sends SIGTERM, followed by SIGKILL after a timeout.
  void stop() {
    stop(STOP_DEADLINE);
  }

  void stop(Duration deadline) {
    if (!isAlive()) {
      return;
    }
    if (!separate) {
      inProcess.orElseThrow().stop(/* graceful= */ true);
      return;
    }
    unchecked(() -> ClusterStop.stop(List.of(process), deadline));
  }

  /// Sends SIGSTOP.
  void pause() {
    signal("STOP");
  }

  /// Resumes a separate process that a failed test may have left paused.
  void resumeIfPaused() {
    if (separate && isAlive()) {
      resume();
    }
  }

  /// Sends SIGCONT.
  void resume() {
    signal("CONT");
  }

  /// Returns the last lines of the log, for failure messages.
  public String logTail() {
    if (!separate) {
      return "(runs in the test JVM; see the test output)";
    }
    try {
      List<String> lines =
          Files.exists(process.log()) ? Files.readAllLines(process.log()) : List.of();
      return String.join("\n", lines.subList(Math.max(0, lines.size() - 30), lines.size()));
    } catch (IOException e) {
      return "log cannot be read: " + e;
    }
  }

  private void requireSeparate() {
    if (!separate) {
      throw new IllegalStateException(name + " runs in the test JVM; use withProcesses");
    }
  }

  private void signal(String signal) {
    requireSeparate();
    unchecked(() -> {
      if (!process.signal(signal)) {
        throw new IllegalStateException(name + " is not running");
      }
    });
  }

  static void unchecked(Step step) {
    try {
      step.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ProcessBuilder builder() {
    List<String> options = new ArrayList<>(cacheOptions());
    options.addAll(List.of("-Xmx" + heap, "-XX:+ExitOnOutOfMemoryError"));
    List<String> command = TestJvm.command(node().role().mainClass(), options, List.of());
    command.addAll(List.of("--config", config.toString()));
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().putAll(environment);
    return builder;
  }

  private List<String> cacheOptions() {
    return recording
        ? List.of("-XX:AOTCacheOutput=" + recordedCache())
        : AotCaches.options(node().role().mainClass());
  }
}
