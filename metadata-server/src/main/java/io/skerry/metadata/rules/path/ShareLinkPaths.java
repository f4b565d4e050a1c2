package io.skerry.metadata.rules.path;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Denials;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;

/// Confines the paths of a share link's visitor. They start at the link's target instead of the
/// namespace's root and only descend, because [PathWalk] follows no symbolic link for a visitor.
/// The visitor therefore cannot name an ancestor, a snapshot, a version or a deleted file.
public final class ShareLinkPaths {
  private ShareLinkPaths() {}

  /// Returns the target as the caller means it.
  static FileTarget confine(StateReader state, Caller caller, FileTarget target)
      throws RejectedException {
    if (target.openProof() != FileTarget.OpenProof.NONE) {
      return target;
    }
    LinkScope link = caller.link().orElseThrow();
    InodeId directory = new InodeId(caller.grants().scope());
    boolean history =
        directory.equals(InodeId.ROOT) && target.names().indexOf(HistoryView.DIRECTORY_NAME) == 0;
    if (history
        || !(target.base().equals(InodeId.ROOT) || target.base().equals(directory))
        || (link.file().isPresent() && !target.names().equals(List.of(link.file().get())))) {
      throw Denials.ofLink();
    }
    Inode published =
        link.target(state, target.namespace(), caller.scope())
            .filter(it -> !hides(state, caller, it))
            .orElseThrow(() -> new RejectedException(ErrorCode.NOT_FOUND));
    return published.isDirectory()
        ? target.from(directory, target.names())
        : target.from(new InodeId(published.parent()), List.of(VersionName.of(published).name()));
  }

  /// Returns whether an inode does not exist for the caller, if that is a visitor: a symbolic link,
  /// a special file, or a private entry that is not the one that the link's creator chose.
  public static boolean hides(StateReader state, Caller caller, Inode inode) {
    if (caller.link().isEmpty()) {
      return false;
    }
    if (!inode.isDirectory() && inode.type() != FileType.REGULAR) {
      return true;
    }
    LinkScope link = caller.link().get();
    Optional<Sharing.Link> binding = link.binding(inode);
    if (binding.isPresent()) {
      return !binding.get().opensPrivate() && Privacy.isPrivate(state, inode);
    }
    boolean chosen = link.file().isPresent() || inode.id().value() == caller.grants().scope();
    return !chosen && Privacy.isHiddenFromLinks(state, inode);
  }

  /// Returns false if the caller is a visitor whose link no longer publishes this open file. A file
  /// that a save has replaced can be read to its end.
  static boolean covers(StateReader state, Caller caller, Inode open) {
    Optional<LinkScope> link = caller.link();
    if (link.isEmpty()) {
      return true;
    }
    Optional<Inode> published = link.get().target(state, open.namespace(), caller.scope());
    return published.isPresent()
        && (link.get().file().isPresent()
            ? open.links() == 0 || published.get().id().equals(open.id())
            : Ancestry.of(state, open.namespace(), open.id(), PathWalk.MAX_DEPTH).stream()
                .flatMap(it -> it.chain().stream())
                .dropWhile(it -> !it.id().equals(published.get().id()))
                .noneMatch(it -> hides(state, caller, it)));
  }
}
