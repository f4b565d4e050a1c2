package io.skerry.mirror;

import io.skerry.client.spi.FailureText;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.mirror.service.MirrorService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps a service running for the current pairing of one link. Not thread-safe.
final class LinkSupervisor {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  private record Running(LinkDirectory pairing, MirrorService service, Thread thread) {}

  private final Path directory;
  private final Consumer<String> log;
  private @Nullable Running running;
  private volatile String lastError = "";

  /// A pairing whose identities are no longer valid.
  private volatile @Nullable LinkDirectory superseded;

  LinkSupervisor(Path directory, Consumer<String> log) {
    this.directory = directory;
    this.log = log;
  }

  /// Starts the service, or stops it if the link was removed or paired again. Does not wait.
  void refresh() {
    try {
      if (Files.notExists(directory)) {
        stop();
        return;
      }
      LinkDirectory pairing = LinkDirectory.read(directory);
      if (running != null && running.thread().isAlive()) {
        if (!running.pairing().equals(pairing)) {
          stop();
        }
      } else if (!pairing.equals(superseded)) {
        MirrorService service = MirrorService.open(directory, log);
        running =
            new Running(
                pairing,
                service,
                Thread.ofPlatform()
                    .daemon()
                    .name("mirror-" + pairing.name())
                    .start(() -> run(pairing, service)));
      }
    } catch (IOException e) {
      failed(e);
    }
  }

  private void run(LinkDirectory pairing, MirrorService service) {
    try (service) {
      if (service.run() == MirrorService.Exit.SUPERSEDED) {
        superseded = pairing;
      }
    } catch (IOException | RuntimeException e) {
      failed(e);
    }
  }

  private void failed(Exception failure) {
    String error = FailureText.describe(failure);
    if (!error.equals(lastError)) {
      log.accept(error + "; retrying");
    }
    lastError = error;
  }

  void stop() {
    if (running != null && running.thread().isAlive()) {
      running.service().stop();
    }
  }

  /// Waits even if the caller was interrupted earlier, which is one way to stop `mirror run`.
  void awaitStopped() {
    boolean interrupted = Thread.interrupted();
    try {
      if (running != null && !running.thread().join(STOP_TIMEOUT)) {
        log.accept("did not stop in time");
      }
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
