package io.skerry.storage.server;

import io.skerry.daemon.config.StorageConfig;
import io.skerry.daemon.runtime.Shortage;
import io.skerry.proto.types.FormatLevel;
import io.skerry.storage.store.StartRefusedException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/// Runs a storage node until it is told to stop: `Main --config FILE`. Exits with 0 after SIGTERM,
/// 1 when it refuses to run or its disk has failed (one line on standard error says why), 2 for
/// wrong arguments.
public final class Main {
  private static final Logger log = LoggerFactory.getLogger(Main.class);

  /// A node whose disk fails is started again if it has served for so long. If it fails sooner, the
  /// last start was no cure: it stays away, and others take its place.
  private static final Duration SERVED_MIN = Duration.ofHours(1);

  private static final Duration NOTES_MAX = Duration.ofSeconds(5);

  private Main() {}

  public static void main(String[] arguments) throws IOException {
    if (arguments.length != 2 || !arguments[0].equals("--config")) {
      say("usage: skerry server storage --config FILE");
      Runtime.getRuntime().halt(2);
      return;
    }
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install(); // gRPC's lines in the form of all others
    Shortage.endWithoutThreads(
        (thread, failure) ->
            log.atError().addKeyValue("thread", thread.getName()).setCause(failure).log("died"));
    try {
      log.atInfo().addKeyValue("formatLevel", FormatLevel.supported()).log("starting");
      run(StorageConfig.read(Path.of(arguments[1])));
    } catch (StartRefusedException | IllegalArgumentException e) {
      say("skerry storage: " + String.valueOf(e.getMessage()).replace('\n', ' '));
      Runtime.getRuntime().halt(1);
    }
  }

  private static void run(StorageConfig config) throws StartRefusedException, IOException {
    long began = System.nanoTime();
    StorageServer server = StorageServer.start(config);
    CountDownLatch stopped = new CountDownLatch(1);
    Thread stop =
        Thread.ofPlatform()
            .name("stop")
            .unstarted(
                () -> {
                  server.close();
                  stopped.countDown();
                  // A JVM that is ended by a signal would answer 143; a clean stop is no failure.
                  Runtime.getRuntime().halt(0);
                });
    Runtime.getRuntime().addShutdownHook(stop);
    try {
      server.awaitReady();
    } catch (StartRefusedException e) {
      Runtime.getRuntime().removeShutdownHook(stop);
      server.close();
      throw e;
    }
    String failure = server.awaitFailure();
    if (System.nanoTime() - began >= SERVED_MIN.toNanos() || Shortage.ofDescriptors(failure)) {
      endToStartAgain(server, failure);
    }
    try {
      stopped.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Whoever runs the process starts it again, as the systemd unit does.
  private static void endToStartAgain(StorageServer server, String failure) throws IOException {
    Thread notes = Thread.ofPlatform().daemon().start(server::prepareNextStart);
    try {
      boolean _ = notes.join(NOTES_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    say("skerry storage: " + failure.replace('\n', ' ') + "; a new start may help");
    Runtime.getRuntime().halt(1);
  }

  /// Only this process's last words go to standard error; everything else is a log line.
  private static void say(String line) throws IOException {
    try (OutputStream error = new FileOutputStream(FileDescriptor.err)) {
      error.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }
}
