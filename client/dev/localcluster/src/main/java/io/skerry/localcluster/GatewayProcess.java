package io.skerry.localcluster;

import io.skerry.daemon.config.ConfigException;
import io.skerry.daemon.config.S3Config;
import io.skerry.provision.PidFile;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.local.Deadline;
import io.skerry.provision.local.LocalGateway;
import io.skerry.provision.local.LocalLayout;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The S3 gateway of a multi-process cluster, which runs `skerry s3 serve` with the settings that a
/// standalone server would use.
public record GatewayProcess(LocalLayout layout) {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final int PROBE_MILLIS = 1_000;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  /// Starts the gateway in the background, unless it is running, disabled or part of a standalone
  /// server. A failure is only reported, because the cluster works without it.
  ///
  /// @return whether it is enabled
  public boolean start(Launcher launcher) throws IOException {
    S3Config config;
    try {
      config = new LocalGateway(layout).configure();
    } catch (ConfigException e) {
      throw ProvisionException.of(String.valueOf(e.getMessage()));
    }
    if (config.enabled() && !layout.readOrFail().standalone()) {
      long start = System.nanoTime();
      new LocalCluster(layout).withLock(() -> spawn(launcher, config));
      try {
        new Deadline(START_TIMEOUT, "the S3 gateway")
            .await(() -> isReady(config), this::checkAlive);
        launcher.completed(
            "S3 gateway: listening on " + config.listen(), (System.nanoTime() - start) / 1e9);
      } catch (ProvisionException e) {
        launcher.progress("warning: " + e.getMessage() + " (log: " + log() + ")");
      }
    }
    return config.enabled();
  }

  private void spawn(Launcher launcher, S3Config config) throws IOException {
    if (pid().isAlive()) {
      return;
    }
    Path dir = new LocalGateway(layout).dir();
    List<String> command = new ArrayList<>();
    command.add(launcher.distribution().resolve("bin").resolve("skerry").toString());
    command.addAll(List.of("--as=admin", "s3", "serve", "--dir=" + dir));
    command.addAll(options(config));
    ProcessBuilder program = ServerProcess.detached(new ProcessBuilder(command));
    // The user's own variables could select another cluster.
    program.environment().keySet().removeIf(name -> name.startsWith("SKERRY_"));
    program.environment().put("SKERRY_WARM", "0"); // left to the calling command
    program.environment().put("SKERRY_DIR", layout.dir().toString());
    program.environment().put("SKERRY_JAVA", System.getProperty("java.home"));
    pid().write(ServerProcess.spawn(program, dir, log()).pid());
  }

  private static boolean isReady(S3Config config) {
    if (config.statusListen().isEmpty()) {
      return true;
    }
    try {
      URI probe = URI.create("http://" + config.statusListen().get() + "/readyz");
      var connection = (HttpURLConnection) probe.toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(PROBE_MILLIS);
      connection.setReadTimeout(PROBE_MILLIS);
      try {
        return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      return false;
    }
  }

  private void checkAlive() {
    if (!pid().isAlive()) {
      throw ProvisionException.of("the S3 gateway exited: " + ServerProcess.lastLine(log()));
    }
  }

  private static List<String> options(S3Config config) {
    List<String> options = new ArrayList<>(List.of("--listen=" + config.listen()));
    config.tls().certificate().ifPresent(it -> options.add("--tls-cert=" + it));
    config.tls().key().ifPresent(it -> options.add("--tls-key=" + it));
    if (!config.tls().loopback()) {
      options.add("--no-loopback-tls");
    }
    config.publicUrl().ifPresent(it -> options.add("--public-url=" + it));
    config.domain().ifPresent(it -> options.add("--domain=" + it));
    config.statusListen().ifPresent(it -> options.add("--status-listen=" + it));
    return options;
  }

  /// Kills the gateway, which has no state to save.
  public void stop() throws IOException {
    if (!pid().isAlive()) {
      return;
    }
    pid().pid().flatMap(ProcessHandle::of).ifPresent(ProcessHandle::destroyForcibly);
    new Deadline(STOP_TIMEOUT, "the S3 gateway to exit").await(() -> !pid().isAlive(), () -> {});
    pid().delete();
  }

  private PidFile pid() {
    return PidFile.in(new LocalGateway(layout).dir());
  }

  private Path log() {
    return new LocalGateway(layout).dir().resolve("server.log");
  }
}
