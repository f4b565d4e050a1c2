package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.rules.history.Coverage;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The snapshot being checked and the findings collected so far.
final class FsckContext {
  /// The maximum depth of a 4,096-byte path.
  private static final int MAX_DEPTH = 2_048;

  private final StateReader state;
  private final List<FsckFinding> findings = new ArrayList<>();

  /// Set during the second pass, which only reconciles counts and must not repeat findings.
  private boolean muted;

  FsckContext(StateReader state) {
    this.state = state;
  }

  StateReader state() {
    return state;
  }

  void mute() {
    muted = true;
  }

  void add(FsckFinding finding) {
    findings.add(finding);
  }

  /// Adds a finding unless the condition holds.
  void require(boolean condition, Inode subject, String description) {
    if (!condition && !muted) {
      add(new FsckFinding(path(subject), description));
    }
  }

  void require(boolean condition, String subject, String description) {
    if (!condition && !muted) {
      add(new FsckFinding(subject, description));
    }
  }

  /// Returns and clears the findings.
  List<FsckFinding> drainFindings() {
    List<FsckFinding> drained = List.copyOf(findings);
    findings.clear();
    return drained;
  }

  <R extends Row> Optional<R> get(RowKey<R> key) {
    return state.get(key);
  }

  Optional<Inode> inode(int namespace, InodeId id) {
    return state.get(Inode.key(namespace, id));
  }

  /// Returns whether an extent's chunk exists and contains the extent.
  boolean isInsideChunk(Extent extent) {
    return extent.chunkOffset() >= 0
        && get(Chunk.key(extent.chunk()))
            .filter(chunk -> extent.chunkOffset() + extent.length() <= chunk.length())
            .isPresent();
  }

  /// Describes the file that a history row belongs to, and the newest restore point that reads it.
  String describe(HistoryRow row) {
    int namespace = row.namespace();
    InodeId id = new InodeId(HistoryRow.inodeOf(row.original()));
    String inode = describeInode(namespace, id);
    return switch (Coverage.before(state, namespace, row.generation() + 1)
        .newest(row.original())
        .orElse(null)) {
      case Snapshot snapshot -> {
        FsckContext past = new FsckContext(new GenerationReader(state, snapshot));
        yield past.inode(namespace, id).map(past::path).orElse(inode)
            + " in snapshot "
            + snapshot.name().value();
      }
      case FileVersion version -> {
        VersionName name = version.names().getLast();
        yield "an earlier version of "
            + path(namespace, name.directory().value(), name.name().value()).orElse(inode);
      }
      case null -> "deleted history of " + inode;
    };
  }

  /// Returns all paths of a file, or a description if it has none.
  List<String> paths(Inode file) {
    List<String> paths = new ArrayList<>();
    if (file.links() > 0) {
      path(file.namespace(), file.parent(), file.extras().name()).ifPresent(paths::add);
      for (LinkName name : state.scan(LinkName.of(file.namespace(), file.id()), file.links())) {
        path(file.namespace(), name.parent().value(), name.name().value()).ifPresent(paths::add);
      }
    }
    if (paths.isEmpty()) {
      String where = rootPath(file.namespace()).orElse("namespace " + file.namespace());
      paths.add("deleted file " + file.id() + " in " + where + " (in the trash, or still open)");
    }
    return paths;
  }

  /// Returns an inode's primary path, or its ID if that path does not reach the root.
  private String path(Inode subject) {
    Optional<String> path =
        subject.id().equals(InodeId.ROOT)
            ? rootPath(subject.namespace())
            : path(subject.namespace(), subject.parent(), subject.extras().name());
    return path.orElse(describeInode(subject));
  }

  private Optional<String> path(int namespace, long parent, String name) {
    StringBuilder path = new StringBuilder();
    long directory = parent;
    String next = name;
    for (int depth = 0; depth < MAX_DEPTH && directory > 0 && !next.isEmpty(); depth++) {
      path.insert(0, '/' + next);
      if (directory == InodeId.ROOT.value()) {
        return rootPath(namespace).map(root -> root + path);
      }
      Optional<Inode> ancestor =
          inode(namespace, new InodeId(directory)).filter(it -> it.links() > 0);
      directory = ancestor.map(Inode::parent).orElse(0L);
      next = ancestor.map(it -> it.extras().name()).orElse("");
    }
    return Optional.empty();
  }

  private Optional<String> rootPath(int namespace) {
    return state.get(Namespace.key(namespace)).map(row -> "/" + row.name());
  }

  private static String describeInode(Inode inode) {
    return describeInode(inode.namespace(), inode.id());
  }

  static String describeInode(int namespace, InodeId id) {
    return "inode " + id.value() + " of namespace " + namespace;
  }
}
