package io.skerry.fuse.writeback;

import io.skerry.client.error.SkerryException;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.ErrorCode;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Logs the failures of acknowledged changes and keeps them until they are reported. Thread-safe.
///
/// A failure is returned by its user's next `fsync`. That call may come from an unrelated program,
/// so the failure is also kept until the entry or one of its ancestors is synced, or until unmount.
public final class DeferredErrors {
  /// Further failures are only logged, and attributed to the mount root.
  private static final int MAX_FAILURES = 10_000;

  private static final int MAX_SUMMARY_PATHS = 10;
  private static final int MAX_SUMMARY_LINE = 1_000;

  /// How long changes stay synchronous after a failure, so that programs see the error themselves.
  private static final long SUSPENSION_NANOS = TimeUnit.SECONDS.toNanos(30);

  private record Failure(int uid, String path, ErrorCode code, String message) {}

  private final NodeTable nodes;
  private final Consumer<String> log;
  private final Set<Failure> failures = new LinkedHashSet<>();
  private final Map<Integer, Failure> forNextSync = new HashMap<>();
  private final Map<Integer, Long> lastFailureNanos = new HashMap<>();

  DeferredErrors(NodeTable nodes, Consumer<String> log) {
    this.nodes = nodes;
    this.log = log;
  }

  synchronized void record(int uid, QueuedChange change, SkerryException cause) {
    String path = nodes.displayPath(change.node);
    ErrorCode code = cause.errorCode();
    String reason =
        code == ErrorCode.LOCK_LOST
            ? "the delegation was revoked"
            : String.valueOf(cause.getMessage());
    if (reason.startsWith(cause.path() + ": ")) {
      reason = reason.substring(cause.path().length() + 2);
    }
    String message =
        (path + (change.creates ? ": not saved: " : ": attributes not saved: ") + reason)
            .replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
    log.accept("write-back failed: " + message);
    Failure failure =
        failures.size() < MAX_FAILURES
            ? new Failure(uid, path, code, message)
            : new Failure(uid, nodes.rootPath(), code, "further changes were not saved");
    failures.add(failure);
    forNextSync.putIfAbsent(uid, failure);
    lastFailureNanos.put(uid, System.nanoTime());
  }

  synchronized boolean hasRecentFailure(int uid) {
    Long last = lastFailureNanos.get(uid);
    return last != null && System.nanoTime() - last < SUSPENSION_NANOS;
  }

  /// Reports failures to an `fsync` of a node.
  ///
  /// @throws FuseException EDQUOT, ENOSPC or EIO, the errors that callers of `fsync` expect
  public synchronized void check(int uid, Node node) throws FuseException {
    if (failures.isEmpty()) {
      return;
    }
    String prefix = nodes.displayPath(node) + '/';
    List<Failure> covered = take(it -> it.uid() == uid && (it.path() + '/').startsWith(prefix));
    Failure next = forNextSync.remove(uid);
    Failure reported = covered.isEmpty() ? next : covered.getFirst();
    if (reported != null) {
      throw new FuseException(
          switch (reported.code()) {
            case QUOTA_EXCEEDED -> Errno.EDQUOT;
            case NO_SPACE -> Errno.ENOSPC;
            default -> Errno.EIO;
          });
    }
  }

  private List<Failure> take(Predicate<Failure> filter) {
    List<Failure> taken = failures.stream().filter(filter).toList();
    taken.forEach(failures::remove);
    return taken;
  }

  /// Returns the first unreported failures of the selected users, one per line, or an empty string.
  public synchronized String summary(IntPredicate users) {
    List<Failure> selected = failures.stream().filter(it -> users.test(it.uid())).toList();
    String lines =
        selected.stream()
            .limit(MAX_SUMMARY_PATHS)
            .map(Failure::message)
            .map(line -> line.substring(Math.max(0, line.length() - MAX_SUMMARY_LINE)))
            .collect(Collectors.joining("\n"));
    int omitted = selected.size() - MAX_SUMMARY_PATHS;
    return omitted > 0 ? lines + "\nand " + omitted + " more; the mount log lists them all" : lines;
  }
}
