package io.skerry.client.internal.rpc;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.skerry.client.internal.time.Timers;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.rpc.ProgressExchange;
import io.skerry.proto.rpc.RollbackServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Keeps the cluster's latest progress token in a file and presents it again, so that the servers
/// can detect their own rollback (ADR 0055). All clients of a user share the file. Failures are
/// ignored, because no operation depends on this. Thread-safe.
public final class ProgressWitness implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(30);
  private static final long TIMEOUT_MILLIS = 1_000;

  private final MetadataRouter router;
  private final Path file;
  private final ScheduledThreadPoolExecutor timer = Timers.newScheduler("skerry-progress");

  public ProgressWitness(MetadataRouter router, Path file) {
    this.router = router;
    this.file = file;
    long seconds = INTERVAL.toSeconds();
    var unused =
        timer.scheduleWithFixedDelay(this::exchangeIfDue, seconds, seconds, TimeUnit.SECONDS);
  }

  /// Exchanges the token unless some client has just done so.
  public void exchangeIfDue() {
    long age = System.currentTimeMillis() - file.toFile().lastModified();
    if (age < 0 || age >= INTERVAL.toMillis() / 2) {
      exchange();
    }
  }

  /// Exchanges the token with a server that has responded recently, within about a second.
  public void exchange() {
    router.lastRespondingScope(INTERVAL.multipliedBy(2)).ifPresent(this::exchange);
  }

  /// Exchanges the token with the leader of a scope.
  public void exchange(String scope) {
    try {
      ByteString stored = read();
      ByteString next =
          router
              .query(
                  scope,
                  RollbackServiceGrpc.getExchangeProgressMethod(),
                  ProgressExchange.newBuilder().setToken(stored).build(),
                  Deadline.after(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
              .getToken();
      Files.createDirectories(file.toAbsolutePath().resolveSibling("."));
      String text =
          Base64.getEncoder().encodeToString((next.isEmpty() ? stored : next).toByteArray());
      DurableFiles.replaceWithoutSync(file, text, FileProtection.READABLE);
    } catch (CallFailedException | IOException | IllegalStateException e) {
      // The file keeps its token for the next attempt.
    }
  }

  private ByteString read() {
    try {
      return ByteString.copyFrom(Base64.getDecoder().decode(Files.readString(file)));
    } catch (IOException | IllegalArgumentException e) {
      return ByteString.EMPTY;
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
