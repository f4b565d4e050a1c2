package io.skerry.metadata.rules.generation;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Adds the `.snapshots` directory to the live state (ADR 0034). A key whose inode ID has a view is
/// read at that view's restore point, and all IDs in the resulting rows have the same view.
///
/// The directory lists the snapshots. Its own entry in the root and the entries `@GENERATION` of
/// file versions can be looked up, but are never listed. Serves one request. Not thread-safe.
public final class HistoryView implements StateReader {
  public static final Name DIRECTORY_NAME = new Name(".snapshots");

  private static final InodeId DIRECTORY = InodeId.ROOT.inView(InodeId.SNAPSHOT_DIRECTORY_VIEW);
  private static final byte[] DIRECTORY_BYTES = DIRECTORY_NAME.utf8();
  private static final Pattern VERSION_NAME = Pattern.compile("@[1-9][0-9]{0,12}");

  /// Every key in a table with history starts with a namespace and an inode ID.
  private static final int PREFIX_BYTES = Integer.BYTES + Long.BYTES;

  private final StateReader live;

  private HistoryView(StateReader live) {
    this.live = live;
  }

  public static StateReader of(StateReader live) {
    return live instanceof HistoryView ? live : new HistoryView(live);
  }

  @Override
  public StateReader forHistory() {
    return live.forHistory();
  }

  @Override
  @SuppressWarnings("unchecked") // each branch yields a row of the key's table
  public <R extends Row> Optional<R> get(RowKey<R> key) {
    if (isLive(key)) {
      return live.get(key);
    }
    int namespace = HistoryRow.namespaceOf(key);
    InodeId id = new InodeId(HistoryRow.inodeOf(key));
    if (id.isLive()) {
      return Optional.of(
          (R) new Dentry(namespace, id, DIRECTORY_NAME, DIRECTORY, FileType.DIRECTORY));
    }
    if (id.equals(DIRECTORY)) {
      return (Optional<R>) directoryRow(namespace, key);
    }
    return source(namespace, id).flatMap(source -> source.get(forHistory(), key));
  }

  @Override
  public <R extends Row> List<Optional<R>> getAll(List<RowKey<R>> keys) {
    return keys.stream().allMatch(HistoryView::isLive)
        ? live.getAll(keys)
        : StateReader.super.getAll(keys);
  }

  @Override
  public Optional<Inode> getForTraversal(RowKey<Inode> directory) {
    return isLive(directory) ? live.getForTraversal(directory) : get(directory);
  }

  @Override
  @SuppressWarnings("unchecked") // a range in the dentry table is a RowRange<Dentry>
  public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
    if (!hasView(range.table(), range.prefix())) {
      return live.scan(range, limit);
    }
    RowKey<R> prefix = new RowKey<>(range.table(), range.prefix());
    int namespace = HistoryRow.namespaceOf(prefix);
    InodeId id = new InodeId(HistoryRow.inodeOf(prefix));
    if (id.equals(DIRECTORY) && range.table() == Table.DENTRY) {
      return (List<R>)
          RestorePointLookup.snapshots(forHistory(), namespace).stream()
              .map(HistoryView::entry)
              .filter(entry -> range.contains(entry.key().bytes()))
              .sorted(Comparator.comparing(Dentry::name))
              .limit(limit)
              .toList();
    }
    return source(namespace, id)
        .map(source -> source.scan(forHistory(), range, limit))
        .orElse(List.of());
  }

  private static boolean hasView(Table table, byte[] key) {
    return table.hasHistory()
        && key.length >= PREFIX_BYTES
        && HistoryRow.inodeOf(key) > InodeId.MAX_NUMBER;
  }

  private static boolean isLive(RowKey<?> key) {
    byte[] bytes = key.bytes();
    boolean isDirectoryEntry =
        key.table() == Table.DENTRY
            && Arrays.equals(
                bytes, PREFIX_BYTES, bytes.length, DIRECTORY_BYTES, 0, DIRECTORY_BYTES.length)
            && HistoryRow.inodeOf(key) == InodeId.ROOT.value();
    return !isDirectoryEntry && !hasView(key.table(), bytes);
  }

  private Optional<? extends Row> directoryRow(int namespace, RowKey<?> key) {
    if (key.table() == Table.INODE) {
      return forHistory().get(Inode.key(namespace, InodeId.ROOT)).map(this::directory);
    }
    if (key.table() != Table.DENTRY) {
      return Optional.empty();
    }
    byte[] bytes = key.bytes();
    Name name =
        new Name(
            new String(bytes, PREFIX_BYTES, bytes.length - PREFIX_BYTES, StandardCharsets.UTF_8));
    if (!VERSION_NAME.matcher(name.value()).matches()) {
      return RestorePointLookup.snapshotByName(forHistory(), namespace, name)
          .map(HistoryView::entry);
    }
    InodeId generation = new InodeId(Long.parseLong(name.value().substring(1)));
    InodeId file = generation.inView(InodeId.FILE_VERSION_VIEW);
    return RestorePointLookup.version(forHistory(), namespace, generation.value())
        .map(_ -> new Dentry(namespace, DIRECTORY, name, file, FileType.REGULAR));
  }

  private Inode directory(Inode root) {
    int namespace = root.namespace();
    int snapshots = (int) forHistory().counter(Counter.Kind.SNAPSHOTS, namespace);
    return new Inode(
        namespace,
        DIRECTORY,
        FileType.DIRECTORY,
        new Inode.Ownership(
            root.ownership().uid(), root.ownership().gid(), root.ownership().mode() & 0555),
        RestorePointLookup.newestSnapshot(forHistory(), namespace)
            .map(newest -> Inode.Times.allAt(newest.createdNanos()))
            .orElse(root.times()),
        /* size= */ 0,
        /* links= */ 2 + snapshots,
        /* version= */ 1,
        /* parent= */ root.id().value(),
        /* linkTarget= */ "",
        /* fileKey= */ 0,
        /* children= */ snapshots,
        InodeExtras.NONE.withAcl(root.extras().acl()));
  }

  private static Dentry entry(Snapshot snapshot) {
    return new Dentry(
        snapshot.namespace(),
        DIRECTORY,
        snapshot.name(),
        InodeId.ROOT.inView(snapshot.view()),
        FileType.DIRECTORY);
  }

  private Optional<Source> source(int namespace, InodeId id) {
    return id.view() == InodeId.FILE_VERSION_VIEW
        ? RestorePointLookup.version(forHistory(), namespace, id.number())
            .map(version -> new Source(version, id, version.inode().value()))
        : RestorePointLookup.snapshotByView(forHistory(), namespace, id.view())
            .map(snapshot -> new Source(snapshot, id, id.number()));
  }

  /// The rows of one inode at a restore point.
  ///
  /// @param id the ID that requests use
  /// @param storedId the ID under which the rows are stored
  private record Source(RestorePoint point, InodeId id, long storedId) {
    <R extends Row> Optional<R> get(StateReader state, RowKey<R> key) {
      return new GenerationReader(state, point)
          .get(new RowKey<R>(key.table(), stored(key.bytes())))
          .map(this::inView)
          // Trashed, staged and partly purged files are not part of a snapshot.
          .filter(row -> !(row instanceof Inode inode) || inode.links() > 0);
    }

    <R extends Row> List<R> scan(StateReader state, RowRange<R> range, int limit) {
      RowRange<R> stored =
          new RowRange<>(range.table(), stored(range.prefix()), stored(range.from()));
      return point instanceof FileVersion && range.table() == Table.LINK_NAME
          ? List.of()
          : new GenerationReader(state, point)
              .scan(stored, limit).stream().map(this::inView).toList();
    }

    private byte[] stored(byte[] key) {
      return HistoryRow.withInode(key, storedId);
    }

    @SuppressWarnings("unchecked") // each case preserves the type
    private <R extends Row> R inView(R row) {
      int namespace = point.namespace();
      Row result =
          switch ((Row) row) {
            case Inode it -> inode(it);
            case Dentry it ->
                new Dentry(namespace, id, it.name(), it.child().inView(id.view()), it.type());
            case Extent it ->
                new Extent(namespace, id, it.offset(), it.chunk(), it.chunkOffset(), it.length());
            case ExtendedAttribute it ->
                new ExtendedAttribute(namespace, id, it.name(), it.value());
            case LinkName it ->
                new LinkName(namespace, id, it.parent().inView(id.view()), it.name());
            default -> throw new IllegalStateException(row.key() + " has no history");
          };
      return (R) result;
    }

    private Inode inode(Inode stored) {
      Inode inode = stored.withId(id).withExtras(stored.extras().withQuota(0));
      if (point instanceof FileVersion) {
        return inode.withLinks(1).withParent(DIRECTORY);
      }
      if (stored.id().equals(InodeId.ROOT)) {
        return inode.withParent(DIRECTORY);
      }
      return stored.parent() == 0
          ? inode
          : inode.withParent(new InodeId(stored.parent()).inView(id.view()));
    }
  }
}
