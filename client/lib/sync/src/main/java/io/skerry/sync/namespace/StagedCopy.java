package io.skerry.sync.namespace;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.pacing.BandwidthLimiter;
import io.skerry.sync.internal.cluster.ClusterLayout;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.plan.Delta;
import io.skerry.sync.namespace.Worklist.Missing;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Copies one large or sparse file. Continues an interrupted copy of the same version, and sends
/// only the ranges that an earlier version at the target lacks. Runs once.
final class StagedCopy {
  private static final int BUFFER_BYTES = 256 << 10;

  /// On a slow link, the staged file's own checkpoints are minutes apart.
  private static final long CHECKPOINT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final RoundContext round;
  private final BandwidthLimiter limiter;
  private final Missing name;
  private final FileReader reader;
  private long checkpointedAtNanos = System.nanoTime();

  /// A file of the target, with the layout that its content has at the source.
  private record Basis(String path, long version, Layout layout) {
    static final Basis NONE = new Basis("", 0, Layout.EMPTY);
  }

  StagedCopy(RoundContext round, BandwidthLimiter limiter, Missing name, FileReader reader) {
    this.round = round;
    this.limiter = limiter;
    this.name = name;
    this.reader = reader;
  }

  void run(EntryAttributes attributes) throws IOException {
    Layout layout = ClusterLayout.of(reader);
    Basis basis = findBasis();
    String path = round.target().path(name.parent(), name.name());
    try (StagedFile staged =
        round.target().files().stage(path, layout.fingerprint().toString(), /* resume= */ true)) {
      round.tracker().advance(staged.position(), 0);
      for (Delta.Range range : Delta.between(basis.layout(), layout)) {
        append(staged, basis, range);
      }
      FileStatus copy = staged.publish(attributes, /* replace= */ true);
      round.copies().put(reader.status(), copy, layout);
      round.created(name, copy.inode());
    }
  }

  private void append(StagedFile staged, Basis basis, Delta.Range range) throws IOException {
    long resumed = staged.position() - range.position();
    long length = range.length() - resumed;
    if (length <= 0) {
      return;
    }
    switch (range.origin()) {
      case ZEROS -> staged.skip(length);
      case BASIS -> staged.append(basis.path(), basis.version(), range.from() + resumed, length);
      case SOURCE -> {
        send(staged, length);
        return;
      }
    }
    round.tracker().advance(length, 0);
  }

  private void send(StagedFile staged, long length) throws IOException {
    byte[] buffer = new byte[(int) Math.min(length, BUFFER_BYTES)];
    try (InputStream in = reader.stream(staged.position(), length)) {
      for (long left = length; left > 0; left -= buffer.length) {
        round.parallel().checkCancelled();
        int count = (int) Math.min(left, buffer.length);
        limiter.acquire(count);
        if (read(in, buffer, count) < count) {
          throw new StaleEntryException(name.path());
        }
        staged.write(buffer, 0, count);
        round.tracker().advance(count, count);
        if (System.nanoTime() - checkpointedAtNanos >= CHECKPOINT_NANOS) {
          staged.checkpoint();
          checkpointedAtNanos = System.nanoTime();
        }
      }
    }
  }

  private static int read(InputStream in, byte[] buffer, int count) throws IOException {
    try {
      return in.readNBytes(buffer, 0, count);
    } catch (SkerryException e) {
      throw InvalidContentException.ofRead(e);
    }
  }

  /// Prefers the last copy of this inode, and otherwise looks in the common snapshot.
  private Basis findBasis() throws IOException {
    Optional<InodeMap.Copy> last = round.copies().bySource(name.source());
    // Only a copy that still has this name is sure to remain until it is replaced.
    if (last.isPresent()
        && round
            .target()
            .find(name.parent(), name.name())
            .filter(last.get()::isStoredIn)
            .isPresent()) {
      Layout layout = round.copies().layout(last.get());
      if (!layout.equals(Layout.EMPTY)) {
        return new Basis(
            round.target().path(last.get().target()), last.get().targetVersion(), layout);
      }
    }
    if (round.common().isEmpty() || (last.isEmpty() && !name.replacing())) {
      return Basis.NONE;
    }
    InodeTree source = round.common().get().source();
    InodeTree target = round.common().get().target();
    Optional<FileStatus> original = Optional.empty();
    Optional<FileStatus> copy = Optional.empty();
    if (last.isPresent()) {
      original = source.find(name.source()).filter(last.get()::isOf);
      copy = target.find(last.get().target()).filter(last.get()::isStoredIn);
    }
    if (original.isEmpty() || copy.isEmpty()) {
      original = source.find(InodeTree.ROOT, name.path()).filter(FileStatus::isRegular);
      copy = target.find(InodeTree.ROOT, name.path());
    }
    if (original.isEmpty() || copy.isEmpty()) {
      return Basis.NONE;
    }
    try (FileReader old = source.files().open(source.path(original.get().inode()))) {
      return new Basis(
          target.path(copy.get().inode()), copy.get().version(), ClusterLayout.of(old));
    }
  }
}
