package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.LinkName;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The rows that are examined, and where findings go.
final class FsckContext {
  /// Directories on a path of 4,096 bytes.
  private static final int MAX_DEPTH = 2_048;

  private final StateReader state;
  private final List<FsckFinding> findings = new ArrayList<>();

  /// Whether rows are gone through for ledgers only.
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

  /// Complains unless something holds.
  void require(boolean holds, Inode about, String what) {
    if (!holds && !muted) {
      add(new FsckFinding(path(about), what));
    }
  }

  void require(boolean holds, String about, String what) {
    if (!holds && !muted) {
      add(new FsckFinding(about, what));
    }
  }

  /// What was found since the last time.
  List<FsckFinding> taken() {
    List<FsckFinding> taken = List.copyOf(findings);
    findings.clear();
    return taken;
  }

  Optional<Inode> inode(int namespace, InodeId id) {
    return state.get(Inode.key(namespace, id));
  }

  /// Every path that leads to a file; if none does, words for that.
  List<String> names(Inode file) {
    List<String> paths = new ArrayList<>();
    if (file.links() > 0) {
      path(file.namespace(), file.parent(), file.extras().name()).ifPresent(paths::add);
      for (LinkName name : state.scan(LinkName.of(file.namespace(), file.id()), file.links())) {
        path(file.namespace(), name.parent().value(), name.name().value()).ifPresent(paths::add);
      }
    }
    if (paths.isEmpty()) {
      String where = top(file.namespace()).orElse("namespace " + file.namespace());
      paths.add("removed file " + file.id() + " of " + where + " (in the trash, or still open)");
    }
    return paths;
  }

  /// The path by which an inode knows itself, or its number if that leads nowhere.
  private String path(Inode about) {
    Optional<String> path =
        about.id().equals(InodeId.ROOT)
            ? top(about.namespace())
            : path(about.namespace(), about.parent(), about.extras().name());
    return path.orElse(number(about));
  }

  private Optional<String> path(int namespace, long parent, String name) {
    StringBuilder path = new StringBuilder();
    long directory = parent;
    String next = name;
    for (int depth = 0; depth < MAX_DEPTH && directory > 0 && !next.isEmpty(); depth++) {
      path.insert(0, '/' + next);
      if (directory == InodeId.ROOT.value()) {
        return top(namespace).map(top -> top + path);
      }
      Optional<Inode> above = inode(namespace, new InodeId(directory)).filter(it -> it.links() > 0);
      directory = above.map(Inode::parent).orElse(0L);
      next = above.map(it -> it.extras().name()).orElse("");
    }
    return Optional.empty();
  }

  private Optional<String> top(int namespace) {
    return state.get(Namespace.key(namespace)).map(row -> "/" + row.name());
  }

  private static String number(Inode inode) {
    return number(inode.namespace(), inode.id());
  }

  static String number(int namespace, InodeId id) {
    return "inode " + id.value() + " of namespace " + namespace;
  }
}
