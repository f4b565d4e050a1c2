package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The shares that apply at one place of a namespace: those of an entry and of its ancestors.
///
/// @param legacy the namespace's shares of format level 1, until they are converted
/// @param shares those that apply here
/// @param owners the uids that own the shared entries
public record ShareCoverage(List<Share> legacy, List<Share> shares, List<Integer> owners) {
  public static final int MAX_DEPTH = 8_192;

  /// Returns the coverage above a namespace's root.
  public static ShareCoverage none(StateReader state, int namespace) {
    List<Share> legacy =
        state.get(Namespace.key(namespace)).map(it -> it.roles().shares()).orElse(List.of());
    return new ShareCoverage(legacy, List.of(), List.of());
  }

  /// Returns the coverage of a directory and its entries.
  public static ShareCoverage of(StateReader state, int namespace, InodeId directory) {
    ShareCoverage coverage = none(state, namespace);
    for (Inode ancestor : chain(state, namespace, directory).reversed()) {
      coverage = coverage.at(ancestor);
    }
    return coverage;
  }

  /// Returns the coverage of a file or directory, through its primary link.
  public static ShareCoverage of(StateReader state, Inode inode) {
    boolean top = inode.parent() == 0 || inode.id().number() == InodeId.ROOT.number();
    return (top
            ? none(state, inode.namespace())
            : of(state, inode.namespace(), new InodeId(inode.parent())))
        .at(inode);
  }

  /// Returns whether a directory or an ancestor has a [Grant]. Reads no directory if the namespace
  /// has none.
  public static boolean isGranted(StateReader state, int namespace, InodeId directory) {
    return state.get(ShareIndex.total(namespace)).isPresent()
        && chain(state, namespace, directory).stream()
            .anyMatch(it -> !it.sharing().grants().isEmpty());
  }

  /// Returns whether a directory is at or below a private directory that lies inside a share.
  public static boolean isWithheld(StateReader state, int namespace, InodeId directory) {
    return state.get(ShareIndex.total(namespace)).isPresent()
        && chain(state, namespace, directory).reversed().stream()
            .dropWhile(it -> it.sharing().grants().isEmpty())
            .skip(1)
            .anyMatch(it -> Privacy.isPrivate(state, it));
  }

  /// Returns an inode and its ancestors, bottom-up, also through the trash.
  private static List<Inode> chain(StateReader state, int namespace, InodeId directory) {
    return Stream.iterate(
            state.getForTraversal(Inode.key(namespace, directory)),
            Optional::isPresent,
            found ->
                found
                    .filter(it -> it.parent() != 0 && it.id().number() != InodeId.ROOT.number())
                    .flatMap(it ->
                        state.getForTraversal(Inode.key(namespace, new InodeId(it.parent())))))
        .limit(MAX_DEPTH)
        .map(Optional::orElseThrow)
        .toList();
  }

  /// Returns the coverage of one of this directory's entries.
  public ShareCoverage at(Inode entry) {
    List<Share> added =
        Stream.concat(
                entry.sharing().grants().stream().map(it -> it.of(entry.id())),
                legacy.stream().filter(it -> it.isActive() && it.isAt(entry.id())))
            .toList();
    return added.isEmpty()
        ? this
        : new ShareCoverage(
            legacy,
            Stream.concat(shares.stream(), added.stream()).toList(),
            Stream.concat(owners.stream(), Stream.of(entry.ownership().uid())).distinct().toList());
  }

  public boolean isShared() {
    return !shares.isEmpty();
  }

  /// Returns the shares that still work through ACL entries.
  public List<Share> unconverted() {
    return shares.stream().filter(legacy::contains).toList();
  }

  /// Returns the shared entries that contain this place, outermost first.
  public List<InodeId> directories() {
    return shares.stream().map(Share::directory).distinct().toList();
  }

  public List<Share.Grantee> grantees() {
    return shares.stream().map(Share::grantee).distinct().toList();
  }

  /// Returns the grantees and the owners of the shared directories.
  public List<Share.Grantee> members() {
    return Stream.concat(grantees().stream(), owners.stream().map(Share.Grantee::user)).toList();
  }

  /// Returns whether an ACL has the entries of unconverted shares, which include one for the owner
  /// of the shared directory.
  public boolean marks(List<Acl.Entry> acl) {
    return !unconverted().isEmpty()
        && acl.stream().anyMatch(it -> it.tag() == Acl.Tag.USER && owners.contains(it.id()));
  }
}
