package io.skerry.storage.heartbeat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.skerry.daemon.heartbeat.HeartbeatClient;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.stored.ProgressToken;
import io.skerry.storage.store.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the last progress token to the heartbeats of another handler, so that the metadata servers
/// can detect their own rollback (ADR 0055). A corrupt token is ignored and an older one remains
/// valid, so its file is not synced, and written rarely unless the token has new withdrawals. Not
/// thread-safe.
public final class ProgressTokenKeeper implements HeartbeatClient.Handler {
  private static final Logger log = LoggerFactory.getLogger(ProgressTokenKeeper.class);
  private static final long WRITE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final HeartbeatClient.Handler handler;
  private final Supplier<DataDirectory> disks;
  private DataDirectory disk;
  private volatile ByteString token = ByteString.EMPTY;
  private volatile ByteString written = ByteString.EMPTY;
  private long dueNanos = System.nanoTime();
  private long savedSequence;

  /// Loads the token that was saved before the last restart.
  ///
  /// @param disks supplies the disk for the file, which changes if that disk leaves
  public ProgressTokenKeeper(HeartbeatClient.Handler handler, Supplier<DataDirectory> disks) {
    this.handler = handler;
    this.disks = disks;
    this.disk = disks.get();
    disk.runBestEffort(this::load);
  }

  private static Path file(DataDirectory disk) {
    return disk.directory().resolve("progress");
  }

  private void load() {
    try {
      written = ByteString.copyFrom(Base64.getDecoder().decode(Files.readString(file(disk))));
      token = written;
    } catch (IOException | IllegalArgumentException e) {
      log.atDebug().addKeyValue("error", e.toString()).log("no saved progress token");
    }
  }

  @Override
  public HeartbeatRequest report() {
    return handler.report().toBuilder().setProgressToken(token).build();
  }

  @Override
  public void validate(HeartbeatReply response) throws IOException {
    handler.validate(response);
  }

  @Override
  public void accept(HeartbeatReply response, long sentAtNanos) {
    handler.accept(response, sentAtNanos);
    ByteString next = response.getProgressToken().isEmpty() ? token : response.getProgressToken();
    token = next;
    DataDirectory current = disks.get();
    long sequence = withdrawalSequence(next);
    if (!current.equals(disk)
        || sequence != savedSequence
        || (!next.equals(written) && System.nanoTime() - dueNanos >= 0)) {
      savedSequence = sequence;
      disk = current;
      dueNanos = System.nanoTime() + WRITE_INTERVAL_NANOS;
      // A slow disk must not delay the next heartbeat.
      Thread.startVirtualThread(() -> current.runBestEffort(() -> write(file(current), next)));
    }
  }

  private static long withdrawalSequence(ByteString token) {
    try {
      return ProgressToken.parseFrom(token).getWithdrawalSequence();
    } catch (InvalidProtocolBufferException e) {
      return 0;
    }
  }

  private void write(Path file, ByteString next) {
    try {
      String text = Base64.getEncoder().encodeToString(next.toByteArray());
      DurableFiles.replaceWithoutSync(file, text, FileProtection.READABLE);
      written = next;
    } catch (IOException e) {
      log.atWarn().addKeyValue("error", e.toString()).log("cannot save progress token");
    }
  }

  @Override
  public boolean failed() {
    return handler.failed();
  }
}
