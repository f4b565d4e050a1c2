package io.skerry.sync.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.PieceIndex;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/// The engine's view of a replica. Each change commits together with its event. Content is
/// immutable and authenticated, so an equal stamp implies an equal digest. Thread-safe.
final class ReplicaEndpoint implements Endpoint {
  static final String MERGE_INPUTS = TreePath.STATE_DIRECTORY + "/merged";

  private static final String DOWNLOADS = TreePath.STATE_DIRECTORY + "/partial";
  private static final Duration DOWNLOAD_RETENTION = Duration.ofDays(7);
  private static final Duration MERGE_RETENTION = Duration.ofDays(30);
  private static final long MAX_MERGE_BYTES = 256 << 20;
  private static final long CHECKPOINT_BYTES = 16 << 20;

  private final ReplicaTree tree;
  private final RecordStore store;
  private final EventQueue events;

  ReplicaEndpoint(ReplicaTree tree, EventQueue events) {
    this.tree = tree;
    this.store = tree.store();
    this.events = events;
  }

  @Override
  public String identity() throws IOException {
    return store.getOrCreate("identity", UUID.randomUUID().toString());
  }

  @Override
  public boolean isHashing() {
    return true;
  }

  @Override
  public Hints changes(String cursor) throws IOException {
    return store.call(() -> tree.changes(cursor));
  }

  @Override
  public void watch(Runnable onChange) {
    tree.watch(onChange);
  }

  @Override
  public Entry stat(String path) throws IOException {
    return store.call(() -> tree.stat(path));
  }

  @Override
  public Map<String, Entry> list(String directory) throws IOException {
    return store.call(() -> {
      require(tree.stat(directory).isDirectory(), directory);
      return tree.list(directory);
    });
  }

  @Override
  public Source open(String path, Entry expected) throws IOException {
    return store.call(() -> {
      require(expected.isFile() && tree.stat(path).sameVersion(expected), path);
      return new ReplicaSource(tree, expected);
    });
  }

  @Override
  public Sink create(String path, Entry expected, Attributes attributes, String tag)
      throws IOException {
    return new Download(path, expected, attributes, tag);
  }

  @Override
  public List<Outcome> apply(List<Operation> operations) {
    try {
      return store.call(() -> {
        List<Outcome> outcomes = new ArrayList<>();
        for (Operation operation : operations) {
          try {
            outcomes.add(execute(operation.path(), operation.expected(), operation.action()));
          } catch (StaleEntryException e) {
            outcomes.add(new Outcome.Failed(e));
          }
        }
        return outcomes;
      });
    } catch (IOException e) {
      return operations.stream().<Outcome>map(operation -> new Outcome.Failed(e)).toList();
    }
  }

  /// Checks all conditions before the first change.
  private Outcome execute(String path, Entry expected, Operation.Action action) throws IOException {
    check(path, expected);
    Layout layout = Layout.EMPTY;
    switch (action) {
      case Operation.Move move -> {
        require(expected.isPresent() && !TreePath.isWithin(move.to(), path), path);
        check(move.to(), Entry.ABSENT);
        tree.move(path, move.to());
        events.add(new ReplicaChange(ReplicaChange.Kind.MOVED, move.to(), Optional.of(path)));
        return new Outcome.Applied(Entry.ABSENT, layout);
      }
      case Operation.Duplicate copy -> {
        require(expected.isFile(), path);
        check(copy.to(), Entry.ABSENT);
        tree.put(
            copy.to(),
            Entry.file(
                StoreCipher.randomId(), expected.stamp(), expected.size(), expected.attributes()));
        applied(copy.to(), Entry.ABSENT, layout);
        return new Outcome.Applied(Entry.ABSENT, layout);
      }
      case Operation.SetAttributes set -> {
        require(expected.isPresent(), path);
        tree.put(path, expected.withAttributes(set.attributes()));
        return new Outcome.Applied(tree.stat(path), layout);
      }
      case Operation.Write write -> {
        require(!expected.isDirectory(), path);
        BlockOutputStream.put(tree, path, write.content().array(), write.attributes());
        layout = write.pieces();
      }
      case Operation.Link link -> {
        require(!expected.isDirectory(), path);
        tree.put(path, Entry.link(StoreCipher.randomId(), link.target(), link.attributes()));
      }
      case Operation.MakeDirectory directory -> {
        require(expected.isAbsent(), path);
        tree.put(path, Entry.directory(StoreCipher.randomId(), directory.attributes()));
      }
      case Operation.Delete _ -> {
        require(expected.isPresent() && tree.list(path).isEmpty(), path);
        tree.put(path, Entry.ABSENT);
      }
    }
    return applied(path, expected, layout);
  }

  private Outcome.Applied applied(String path, Entry before, Layout layout) throws IOException {
    Entry after = tree.stat(path);
    ReplicaChange.Kind kind =
        before.isAbsent() ? ReplicaChange.Kind.CREATED : ReplicaChange.Kind.MODIFIED;
    events.add(
        new ReplicaChange(
            after.isAbsent() ? ReplicaChange.Kind.DELETED : kind, path, Optional.empty()));
    return new Outcome.Applied(after, layout);
  }

  private void check(String path, Entry expected) throws StaleEntryException {
    require(
        tree.stat(TreePath.parent(path)).isDirectory() && tree.stat(path).matches(expected), path);
  }

  private static void require(boolean condition, String path) throws StaleEntryException {
    if (!condition) {
      throw new StaleEntryException(path);
    }
  }

  @Override
  public void flush() {
    // Every change is durable when it returns.
  }

  @Override
  public void retain(String path, byte[] content) throws IOException {
    String name = Digest.of(content).toString().substring(0, 16) + "-" + TreePath.name(path);
    store.run(() ->
        BlockOutputStream.put(
            tree, TreePath.child(MERGE_INPUTS, name), content, ReplicaTree.modifiedNow(0600)));
  }

  /// Deletes abandoned downloads, and merge inputs beyond their age and size limits.
  void expire(Instant now) throws IOException {
    store.run(() -> {
      for (String download : tree.list(DOWNLOADS).keySet()) {
        trim(TreePath.child(DOWNLOADS, download), now.minus(DOWNLOAD_RETENTION), Long.MAX_VALUE);
      }
      trim(MERGE_INPUTS, now.minus(MERGE_RETENTION), MAX_MERGE_BYTES);
    });
  }

  private void trim(String directory, Instant oldest, long maxBytes) throws IOException {
    List<ReplicaEntry> files = new ArrayList<>(ReplicaEntry.list(tree, directory));
    files.sort(Comparator.comparing(ReplicaEntry::modified).reversed());
    long bytes = 0;
    for (ReplicaEntry file : files) {
      bytes += file.size();
      if (bytes > maxBytes || file.modified().isBefore(oldest)) {
        tree.put(file.path(), Entry.ABSENT);
      }
    }
    if (tree.list(directory).isEmpty()) {
      discard(directory);
    }
  }

  private void discard(String path) throws IOException {
    if (tree.stat(path).isPresent()) {
      tree.deleteTree(path);
    }
  }

  @Override
  public void close() {
    tree.watch(() -> {});
  }

  /// A resumable download, whose progress is saved as the file `DOWNLOADS/hash(path)/hash(tag)`.
  private final class Download implements Sink {
    private final String path;
    private final Entry expected;
    private final Attributes attributes;
    private final String partial;
    private final BlockOutputStream writer;
    private Chunker chunker = new Chunker();
    private long checkpointAt;
    private boolean committed;
    private boolean closed;

    Download(String path, Entry expected, Attributes attributes, String tag) throws IOException {
      this.path = path;
      this.expected = expected;
      this.attributes = attributes;
      partial =
          DOWNLOADS + "/" + Digest.of(path.getBytes(UTF_8)) + "/" + Digest.of(tag.getBytes(UTF_8));
      writer = resume();
    }

    private BlockOutputStream resume() throws IOException {
      Entry saved = stat(partial);
      if (saved.isFile()) {
        try (Source source = open(partial, saved)) {
          source.read(0, saved.size()).transferTo(chunker);
          return store.call(() -> new BlockOutputStream(tree, saved.stamp(), saved.size()));
        } catch (ReplicaDamagedException e) {
          chunker = new Chunker();
        }
      }
      return store.call(() -> {
        discard(TreePath.parent(partial));
        return new BlockOutputStream(tree);
      });
    }

    @Override
    public long position() {
      return writer.position();
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      writer.write(bytes, offset, length);
      chunker.write(bytes, offset, length);
      if (position() - checkpointAt >= CHECKPOINT_BYTES) {
        store.run(() -> writer.checkpoint(partial));
        checkpointAt = position();
      }
    }

    @Override
    public void skip(long length) throws IOException {
      for (long left = length; left > 0; left -= BlockOutputStream.BLOCK_BYTES) {
        write(BlockOutputStream.ZEROS, 0, (int) Math.min(left, BlockOutputStream.BLOCK_BYTES));
      }
    }

    @Override
    public boolean reuse(String from, Entry basis, PieceIndex pieces, long offset, long length)
        throws IOException {
      if (offset + length > basis.size()) {
        return false;
      }
      try (Source source = open(from, basis);
          InputStream in = source.read(offset, length)) {
        byte[] buffer = new byte[64 << 10];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
          write(buffer, 0, count);
        }
        return true;
      } catch (StaleEntryException e) {
        return false;
      }
    }

    @Override
    public Optional<Digest> finish() {
      return Optional.of(chunker.finish().fingerprint());
    }

    @Override
    public Outcome.Applied commit() throws IOException {
      Layout layout = chunker.finish();
      Outcome.Applied outcome =
          store.call(() -> {
            check(path, expected);
            require(!expected.isDirectory(), path);
            writer.commit(path, attributes);
            discard(TreePath.parent(partial));
            return applied(path, expected, layout);
          });
      committed = true;
      return outcome;
    }

    @Override
    public void close() throws IOException {
      if (closed) {
        return;
      }
      closed = true;
      try {
        if (!committed && position() >= BlockOutputStream.BLOCK_BYTES) {
          store.run(() -> writer.checkpoint(partial));
        }
      } finally {
        writer.release();
      }
    }
  }
}
