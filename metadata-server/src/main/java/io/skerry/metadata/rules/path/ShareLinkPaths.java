package io.skerry.metadata.rules.path;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.history.HistoryView;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Denials;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Confines the paths of a share link's visitor. They start at the link's directory instead of the
/// namespace's root and only descend, because [PathWalk] follows no symbolic link for a visitor.
/// The visitor therefore cannot name an ancestor, a snapshot, a version or a deleted file.
final class ShareLinkPaths {
  private ShareLinkPaths() {}

  /// Returns the target as the caller means it. Idempotent.
  static FileTarget confine(Caller caller, FileTarget target) throws RejectedException {
    if (caller.link().isEmpty() || target.openProof() != FileTarget.OpenProof.NONE) {
      return target;
    }
    InodeId directory = new InodeId(caller.scope().directory());
    Optional<Name> file = caller.link().get().file();
    boolean history =
        directory.equals(InodeId.ROOT) && target.names().indexOf(HistoryView.DIRECTORY_NAME) == 0;
    if (history
        || !(target.base().equals(InodeId.ROOT) || target.base().equals(directory))
        || (file.isPresent() && !target.names().equals(List.of(file.get())))) {
      throw Denials.ofLink();
    }
    return target.from(directory);
  }

  /// Returns whether an inode does not exist for a visitor: a symbolic link, a special file, or a
  /// directory that has taken the name of a linked file.
  static boolean hides(Caller caller, Inode found) {
    return found.isDirectory()
        ? caller.link().flatMap(LinkScope::file).isPresent()
        : found.type() != FileType.REGULAR;
  }

  /// Returns false if the caller holds the link of a file, and this open file now has only other
  /// names. A file that was replaced can be read to its end.
  static boolean covers(StateReader state, Caller caller, Inode open) {
    Optional<Name> file = caller.link().flatMap(LinkScope::file);
    if (file.isEmpty() || open.links() == 0) {
      return true;
    }
    InodeId directory = new InodeId(caller.scope().directory());
    return state
        .get(Dentry.key(open.namespace(), directory, file.get()))
        .filter(entry -> entry.child().equals(open.id()))
        .isPresent();
  }
}
