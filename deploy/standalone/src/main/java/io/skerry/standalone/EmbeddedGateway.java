package io.skerry.standalone;

import io.skerry.console.SharedConsole;
import io.skerry.daemon.config.ConsoleConfig;
import io.skerry.daemon.config.S3Config;
import io.skerry.proto.types.ShellCommand;
import io.skerry.provision.local.LocalGateway;
import io.skerry.s3.service.S3Listener;
import io.skerry.s3.service.S3Service;
import io.skerry.web.GatewayListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the S3 gateway or the shared console of a standalone server. It starts in the background
/// and retries until it succeeds, so that a port in use does not affect the file service.
/// Thread-safe.
final class EmbeddedGateway implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedGateway.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  private final String name;
  private final Path configFile;
  private final Launcher launcher;
  private final Duration retryDelay;
  private final Duration startTimeout;
  private final CompletableFuture<String> firstAttempt = new CompletableFuture<>();
  private final Thread starter =
      Thread.ofPlatform().daemon().name("gateway-start").unstarted(this::run);

  /// Guarded by this.
  private Optional<Service> running = Optional.empty();

  /// Guarded by this.
  private boolean closed;

  /// @param awaitReady waits for at most the given time
  /// @param address tells the user how to reach the service
  record Service(Runnable stop, Predicate<Duration> awaitReady, String address) {}

  interface Launcher {
    Service launch() throws IOException;
  }

  private EmbeddedGateway(String name, Path configFile, Launcher launcher) {
    this(name, configFile, launcher, RETRY_DELAY, START_TIMEOUT);
  }

  EmbeddedGateway(
      String name, Path configFile, Launcher launcher, Duration retryDelay, Duration startTimeout) {
    this.name = name;
    this.configFile = configFile;
    this.launcher = launcher;
    this.retryDelay = retryDelay;
    this.startTimeout = startTimeout;
  }

  /// Returns the enabled services, which have not been started.
  ///
  /// @param loopbackTls false overrides `tls.loopback` of both
  /// @throws io.skerry.daemon.config.ConfigException if a configuration file is invalid
  static List<EmbeddedGateway> configure(LocalGateway files, boolean loopbackTls)
      throws IOException {
    List<EmbeddedGateway> enabled = new ArrayList<>();
    boolean isNew = !Files.exists(files.configFile());
    S3Config s3 = loopbackTls ? files.configure() : files.configure().withoutLoopbackTls();
    if (isNew && s3.listen().port() != files.preferredPort()) {
      LOG.warn(
          "the S3 gateway uses port {} because another program has port {}",
          s3.listen().port(),
          files.preferredPort());
    }
    if (s3.enabled()) {
      enabled.add(new EmbeddedGateway("S3 gateway", files.configFile(), () -> startS3(files, s3)));
    }
    ConsoleConfig console =
        loopbackTls ? files.configureConsole() : files.configureConsole().withoutLoopbackTls();
    if (console.enabled()) {
      enabled.add(
          new EmbeddedGateway(
              "console", files.consoleConfigFile(), () -> startConsole(files, console)));
    }
    return enabled;
  }

  private static Service startS3(LocalGateway files, S3Config config) throws IOException {
    S3Listener listener = S3Listener.of(config, files.dir(), files.host());
    S3Service service = new S3Service(files.identity(files.dir()), listener, config.statusListen());
    return new Service(
        service::close,
        service::awaitReady,
        "S3 endpoint: "
            + service.endpoint()
            + listener.selfSigned().map(it -> "\nS3 clients must trust " + it).orElse(""));
  }

  private static Service startConsole(LocalGateway files, ConsoleConfig config) throws IOException {
    GatewayListener listener =
        GatewayListener.of(config, files.consoleDir(), files.host(), List.of());
    SharedConsole console = new SharedConsole(files.identity(files.consoleDir()), listener);
    return new Service(
        console::close,
        console::awaitReady,
        "Console: "
            + console.url()
            + "; sign in with: "
            + ShellCommand.of("skerry console link")
            + listener.browserAdvice().map("\n"::concat).orElse(""));
  }

  void start() {
    starter.start();
  }

  /// Waits briefly for the first attempt, and describes its result to the user.
  String awaitStart() {
    return firstAttempt
        .completeOnTimeout(
            "The " + name + " is still starting.", startTimeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void run() {
    String reported = "";
    while (true) {
      try {
        firstAttempt.complete(attempt());
        return;
      } catch (IOException | RuntimeException e) {
        String problem =
            "The %s cannot start and keeps retrying: %s (settings: %s)"
                .formatted(name, e.getMessage(), configFile);
        if (!problem.equals(reported) && !isClosed()) {
          reported = problem;
          LOG.warn(problem);
        }
        firstAttempt.complete(problem);
      }
      if (!awaitRetry()) {
        return;
      }
    }
  }

  private String attempt() throws IOException {
    Service service = launcher.launch();
    if (keep(service)) {
      boolean _ = service.awaitReady().test(startTimeout);
    } else {
      service.stop().run();
    }
    return service.address();
  }

  private synchronized boolean keep(Service service) {
    running = Optional.of(service).filter(_ -> !closed);
    return !closed;
  }

  private boolean awaitRetry() {
    try {
      Thread.sleep(retryDelay);
      return !isClosed();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() {
    closed = true;
    starter.interrupt();
    running.ifPresent(it -> it.stop().run());
  }
}
