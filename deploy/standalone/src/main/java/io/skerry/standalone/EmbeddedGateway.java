package io.skerry.standalone;

import io.skerry.daemon.config.S3Config;
import io.skerry.provision.local.LocalGateway;
import io.skerry.s3.service.S3Listener;
import io.skerry.s3.service.S3Service;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the S3 gateway of a standalone server. It starts in the background and retries until it
/// succeeds, so that a port in use does not affect the file service. Thread-safe.
final class EmbeddedGateway implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedGateway.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  private final LocalGateway files;
  private final S3Config config;
  private final CompletableFuture<String> firstAttempt = new CompletableFuture<>();
  private final Thread starter = Thread.ofPlatform().daemon().name("s3-start").unstarted(this::run);

  /// Guarded by this.
  private Optional<S3Service> running = Optional.empty();

  /// Guarded by this.
  private boolean closed;

  EmbeddedGateway(LocalGateway files, S3Config config) {
    this.files = files;
    this.config = config;
  }

  void start() {
    starter.start();
  }

  /// Waits briefly for the first attempt, and describes its result to the user.
  String awaitStart() {
    return firstAttempt
        .completeOnTimeout(
            "The S3 gateway is still starting.", START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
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
            "The S3 gateway cannot start and keeps retrying: %s (settings: %s)"
                .formatted(e.getMessage(), files.configFile());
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
    S3Listener listener = S3Listener.of(config, files.dir(), files.host());
    S3Service service = new S3Service(files.identity(), listener, config.statusListen());
    if (keep(service)) {
      boolean _ = service.awaitReady(START_TIMEOUT);
    } else {
      service.close();
    }
    return "S3 endpoint: "
        + service.endpoint()
        + listener.selfSigned().map(it -> " (clients must trust " + it + ")").orElse("");
  }

  private synchronized boolean keep(S3Service service) {
    running = Optional.of(service).filter(_ -> !closed);
    return !closed;
  }

  private boolean awaitRetry() {
    try {
      Thread.sleep(RETRY_DELAY);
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
    running.ifPresent(S3Service::close);
  }
}
