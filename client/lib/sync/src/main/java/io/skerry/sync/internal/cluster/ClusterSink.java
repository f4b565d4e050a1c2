package io.skerry.sync.internal.cluster;

import io.skerry.client.DataRun;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.sync.OfflineException;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.PieceIndex;
import io.skerry.sync.internal.endpoint.Sink;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Writes a staged file, which becomes a new file or the content of an existing one.
final class ClusterSink implements Sink {
  private static final int OTHERS_READ = 044;
  private static final int OWNER_WRITE = 0200;

  /// On a slow link, the staged file's own checkpoints are minutes apart.
  private static final long CHECKPOINT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long MIN_CHECKPOINT_BYTES = 1 << 20;

  private final ClusterTree tree;
  private final String path;
  private final Optional<FileStatus> replaced;
  private final Attributes attributes;
  private final boolean sameAccess;
  private final StagedFile staged;
  private final Map<String, Basis> bases = new HashMap<>();
  private long checkpointedAtNanos = System.nanoTime();
  private long bytesSinceCheckpoint;
  private Optional<Layout> layout = Optional.empty();

  /// @param restricted the runs, if only whole chunks may be shared
  private record Basis(FileStatus status, Optional<List<DataRun>> restricted) {}

  /// @param tag empty if the file need not be resumable
  ClusterSink(ClusterTree tree, String path, Entry expected, Attributes attributes, String tag)
      throws IOException {
    this.tree = tree;
    this.path = path;
    this.attributes = attributes;
    sameAccess = !attributes.differsInAccess(expected.attributes());
    try {
      replaced = expected.isAbsent() ? Optional.empty() : Optional.of(tree.require(path, expected));
      String target =
          replaced.isPresent() ? tree.ifUnchanged(replaced.get()) : tree.resolveNew(path);
      staged = tree.files().stage(target, tag, /* resume= */ true);
    } catch (SkerryException e) {
      throw ClusterErrors.ofConditional(path, e);
    }
  }

  @Override
  public long position() {
    return staged.position();
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      staged.write(bytes, offset, length);
      bytesSinceCheckpoint += length;
      if (bytesSinceCheckpoint >= MIN_CHECKPOINT_BYTES
          && System.nanoTime() - checkpointedAtNanos >= CHECKPOINT_NANOS) {
        staged.checkpoint();
        bytesSinceCheckpoint = 0;
        checkpointedAtNanos = System.nanoTime();
      }
    } catch (SkerryException e) {
      throw tree.transferFailure(path, e);
    }
  }

  @Override
  public void skip(long length) throws IOException {
    try {
      staged.skip(length);
    } catch (SkerryException e) {
      throw tree.transferFailure(path, e);
    }
  }

  @Override
  public boolean reuse(String from, Entry entry, PieceIndex pieces, long offset, long length)
      throws IOException {
    Basis basis = bases.containsKey(from) ? bases.get(from) : examine(from, entry);
    if (basis == null
        || !ClusterTree.entry(basis.status()).sameVersion(entry)
        || length > entry.size() - offset
        || !basis
            .restricted()
            .map(runs -> ChunkSharing.coversChunks(runs, offset, length))
            .orElse(true)) {
      return false;
    }
    try {
      staged.append(
          tree.confine(tree.files().ifDataUnchanged(basis.status())),
          entry.stamp(),
          offset,
          length);
      return true;
    } catch (SkerryException e) {
      throw tree.transferFailure(path, e);
    }
  }

  /// Returns null if the file has changed or cannot be read.
  private @Nullable Basis examine(String from, Entry entry) throws OfflineException {
    try (ClusterSource source = ClusterSource.open(tree, from, entry)) {
      FileStatus status = source.reader().status();
      var sharing =
          new ChunkSharing(tree, path, replaced.filter(FileStatus::isRegular), attributes.mode());
      boolean addsNoReader =
          attributes.hasOwner()
              ? from.equals(path) && sameAccess
              : sharing.addsNoReader(from, status);
      Basis basis =
          new Basis(status, addsNoReader ? Optional.empty() : Optional.of(source.reader().runs()));
      bases.put(from, basis);
      return basis;
    } catch (OfflineException e) {
      throw e;
    } catch (IOException e) {
      return null;
    }
  }

  @Override
  public Optional<Layout> layout() throws IOException {
    try {
      staged.checkpoint();
      try (FileReader reader = tree.files().open(staged.inodePath())) {
        layout = new ClusterSource(tree, path, reader, Optional.empty()).layout();
      }
      return layout;
    } catch (SkerryException e) {
      throw tree.transferFailure(path, e);
    }
  }

  @Override
  public Outcome.Applied commit() throws IOException {
    return layout.isPresent()
        ? new Outcome.Applied(publish(), layout.get())
        : tree.withLayout(path, publish(), failure -> {});
  }

  /// Like [#commit], without the request for the layout.
  Entry publish() throws IOException {
    bytesSinceCheckpoint = 0;
    try {
      if (replaced.isPresent() && tree.writesInPlace(replaced.get(), attributes)) {
        return tree.isExact()
            ? tree.created(
                staged.replace(replaced.get(), tree.forFile(attributes)), position(), attributes)
            : replace(replaced.get());
      }
      FileStatus status = staged.publish(tree.forFile(attributes), replaced.isPresent());
      return tree.created(status, position(), attributes);
    } catch (SkerryException e) {
      throw tree.transferFailure(path, e);
    }
  }

  /// Only the owner can set the mode and time. Another user's content is written without them,
  /// unless that would show it to users from whom the new mode hides it.
  private Entry replace(FileStatus old) throws IOException {
    int before = ClusterTree.mode(old);
    int mode = attributes.mode() | (before & Attributes.ACL);
    long mtime = attributes.mtime();
    Optional<Instant> time = ClusterTree.mtime(attributes);
    boolean fromUmask = (mode & Attributes.FROM_UMASK) != 0;
    FileStatus status;
    try {
      // Setting a mode makes it deliberate, but lets the owner replace a read-only file.
      if ((ClusterTree.isSameMode(before, mode) && (before & OWNER_WRITE) != 0)
          || (fromUmask && old.hasAcl())) {
        status = staged.replace(old, time);
        mode = before;
      } else if (fromUmask) {
        status = staged.replace(old, ClusterTree.fromUmask(mode).withTimes(Optional.empty(), time));
        mode = ClusterTree.mode(status);
      } else {
        status = staged.replace(old, time, OptionalInt.of(mode & ClusterTree.PERMISSIONS));
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_PERMITTED) {
        throw e;
      }
      if (tree.needsOwner(path, before, mode, OTHERS_READ)) {
        throw ClusterErrors.notOwner(old, e);
      }
      status = staged.replace(old);
      mode = before;
      mtime = ClusterTree.mtime(status);
    }
    return Entry.file(
        status.inode(), status.version(), position(), new Attributes(mode, mtime, ""));
  }

  @Override
  public void close() throws IOException {
    try (staged) {
      if (bytesSinceCheckpoint > 0 && !Thread.currentThread().isInterrupted()) {
        staged.checkpoint();
      }
    } catch (SkerryException e) {
      throw ClusterErrors.ofEntry(e);
    }
  }
}
