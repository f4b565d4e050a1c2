package io.skerry.sync.namespace;

import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.parallel.ForkGroup;
import io.skerry.sync.OfflineException;
import io.skerry.sync.internal.cluster.ClusterEndpoint;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.Sink;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Makes the changes of a [DivergenceRescue] at the new primary. Each is conditional on an entry
/// that was observed there. Thread-safe.
final class DivergenceWriter {
  private static final int BUFFER_BYTES = 256 << 10;

  private final TreeView old;
  private final ClusterEndpoint target;

  /// The copy of each file with several names, or 0. Each value is its own lock.
  private final Map<LinkedFile, AtomicLong> linked = new ConcurrentHashMap<>();

  /// By inode of the new primary. A change of one hard link would fail a concurrent one of another.
  private final Map<Long, Object> locks = new ConcurrentHashMap<>();

  private record LinkedFile(long inode, Attributes attributes) {}

  DivergenceWriter(TreeView old, ClusterEndpoint target) {
    this.old = old;
    this.target = target;
  }

  /// Stores an old file. Its further names become hard links.
  void write(String copy, Entry expected, FileStatus file, Attributes attributes)
      throws IOException {
    AtomicLong inode =
        file.links() == 1
            ? new AtomicLong()
            : linked.computeIfAbsent(
                new LinkedFile(file.inode(), attributes), _ -> new AtomicLong());
    synchronized (inode) {
      synchronized (lock(expected)) {
        // The first copy may have been deleted, or belong to another directory quota.
        if (inode.get() == 0 || !succeeds(() -> target.link(copy, expected, inode.get()))) {
          inode.set(transfer(copy, expected, file, attributes).id());
        }
      }
    }
  }

  private Entry transfer(String copy, Entry expected, FileStatus file, Attributes attributes)
      throws IOException {
    if (file.isSymbolicLink()) {
      return apply(copy, expected, new Operation.Link(file.linkTarget().orElseThrow(), attributes));
    }
    String tag = file.versionId() + "@" + file.ctime();
    byte[] buffer = new byte[(int) Math.min(file.size(), BUFFER_BYTES)];
    try (FileReader reader = old.open(file);
        Sink sink = target.create(copy, expected, attributes, tag)) {
      while (sink.position() < file.size()) {
        long data = reader.nextData(sink.position());
        sink.skip(data - sink.position());
        try (InputStream in = reader.stream(data, reader.nextHole(data) - data)) {
          for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            sink.write(buffer, 0, count);
          }
        }
      }
      return sink.commit().entry();
    } catch (SkerryException e) {
      throw InvalidContentException.ofRead(e);
    }
  }

  /// Returns the resulting entry.
  Entry apply(String path, Entry expected, Operation.Action action) throws IOException {
    Outcome outcome = target.apply(List.of(new Operation(path, expected, action))).get(0);
    if (outcome instanceof Outcome.Failed failed) {
      throw failed.cause();
    }
    return ((Outcome.Applied) outcome).entry();
  }

  /// Returns false if the change was refused, for example because a directory is not empty.
  boolean tryApply(String path, Entry expected, Operation.Action action) throws IOException {
    synchronized (lock(expected)) {
      return succeeds(() -> apply(path, expected, action));
    }
  }

  private static boolean succeeds(ForkGroup.Task change) throws IOException {
    try {
      change.run();
      return true;
    } catch (OfflineException | InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      return false;
    }
  }

  private Object lock(Entry entry) {
    return entry.isAbsent() ? new Object() : locks.computeIfAbsent(entry.id(), id -> new Object());
  }
}
