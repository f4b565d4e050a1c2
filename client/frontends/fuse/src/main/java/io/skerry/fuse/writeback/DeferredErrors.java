package io.skerry.fuse.writeback;

import io.skerry.client.error.SkerryException;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Logs the failures of acknowledged changes and reports them to `fsync` and unmount. Thread-safe.
///
/// A failure is returned by its user's next `fsync`. That call may come from an unrelated program,
/// so the entry and each directory above it also report it once, and the unmount always does.
public final class DeferredErrors {
  /// Beyond this number of a user's inodes with unreported failures, only the mount root is added.
  private static final int MAX_INODES = 100_000;

  private static final int MAX_SUMMARY_PATHS = 10;
  private static final int MAX_SUMMARY_LINE = 1_000;

  /// How long changes stay synchronous after a failure, so that programs see the error themselves.
  private static final long SUSPENSION_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final class UserFailures {
    private final List<String> firstMessages = new ArrayList<>();
    private final Map<Long, ErrorCode> byInode = new HashMap<>();
    private @Nullable ErrorCode forNextSync;
    private long count;
    private long lastNanos;
  }

  private final NodeTable nodes;
  private final Consumer<String> log;
  private final Map<Integer, UserFailures> byUser = new HashMap<>();

  DeferredErrors(NodeTable nodes, Consumer<String> log) {
    this.nodes = nodes;
    this.log = log;
  }

  synchronized void record(int uid, QueuedChange change, SkerryException cause) {
    String path = nodes.displayPath(change.node);
    ErrorCode code = cause.errorCode();
    String reason = code == ErrorCode.LOCK_LOST ? "the delegation was revoked" : cause.reason();
    String message =
        (path + (change.creates ? ": not saved: " : ": attributes not saved: ") + reason)
            .replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
    log.accept("write-back failed: " + message);
    UserFailures failures = byUser.computeIfAbsent(uid, _ -> new UserFailures());
    if (failures.count++ < MAX_SUMMARY_PATHS) {
      failures.firstMessages.add(
          message.substring(Math.max(0, message.length() - MAX_SUMMARY_LINE)));
    }
    failures.forNextSync = Objects.requireNonNullElse(failures.forNextSync, code);
    failures.lastNanos = System.nanoTime();
    for (Node node : nodes.ancestry(change.node)) {
      if (failures.byInode.size() < MAX_INODES || node.id() == NodeTable.ROOT) {
        failures.byInode.putIfAbsent(node.inode(), code);
      }
    }
  }

  synchronized boolean hasRecentFailure(int uid) {
    UserFailures failures = byUser.get(uid);
    return failures != null && System.nanoTime() - failures.lastNanos < SUSPENSION_NANOS;
  }

  /// Reports failures to an `fsync` of a node.
  ///
  /// @throws FuseException EDQUOT, ENOSPC or EIO, the errors that callers of `fsync` expect
  public synchronized void check(int uid, Node node) throws FuseException {
    UserFailures failures = byUser.get(uid);
    if (failures == null) {
      return;
    }
    ErrorCode own = failures.byInode.remove(node.inode());
    ErrorCode reported = own == null ? failures.forNextSync : own;
    failures.forNextSync = null;
    if (reported != null) {
      throw new FuseException(
          switch (reported) {
            case QUOTA_EXCEEDED -> Errno.EDQUOT;
            case NO_SPACE -> Errno.ENOSPC;
            default -> Errno.EIO;
          });
    }
  }

  /// Returns the first failures of the selected users, one per line, or an empty string.
  public synchronized String summary(IntPredicate users) {
    List<UserFailures> selected =
        byUser.keySet().stream().filter(users::test).map(byUser::get).toList();
    String lines =
        selected.stream()
            .flatMap(it -> it.firstMessages.stream())
            .limit(MAX_SUMMARY_PATHS)
            .collect(Collectors.joining("\n"));
    long omitted = selected.stream().mapToLong(it -> it.count).sum() - MAX_SUMMARY_PATHS;
    return omitted > 0 ? lines + "\nand " + omitted + " more; the mount log lists them all" : lines;
  }
}
