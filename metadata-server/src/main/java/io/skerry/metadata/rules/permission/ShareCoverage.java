package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.stream.Stream;

/// The shares that apply at one place of a namespace: those of a directory and of its ancestors.
///
/// The owner of each shared directory gets an ACL entry like a grantee, in order to edit the
/// grantees' files. That entry also marks an ACL as belonging to the share.
///
/// @param all the shares of the namespace
/// @param shares those that apply here, including any that are being removed
/// @param owners the uids that own the directories of the active ones
public record ShareCoverage(List<Share> all, List<Share> shares, List<Integer> owners) {
  public static final int MAX_DEPTH = 8_192;

  /// Returns the coverage of a directory and its entries. Reads no directory if the namespace has
  /// no shares.
  public static ShareCoverage of(StateReader state, int namespace, InodeId directory) {
    List<Share> all =
        state.get(Namespace.key(namespace)).map(it -> it.roles().shares()).orElse(List.of());
    ShareCoverage coverage = new ShareCoverage(all, List.of(), List.of());
    if (!all.isEmpty()) {
      for (Inode ancestor :
          Ancestry.of(state, namespace, directory, MAX_DEPTH)
              .map(Ancestry::chain)
              .orElse(List.of())) {
        coverage = coverage.at(ancestor);
      }
    }
    return coverage;
  }

  /// Returns the coverage of one of this directory's entries.
  public ShareCoverage at(Inode entry) {
    List<Share> added =
        entry.isDirectory() ? all.stream().filter(it -> it.isAt(entry.id())).toList() : List.of();
    if (added.isEmpty()) {
      return this;
    }
    Stream<Integer> owner =
        added.stream().filter(Share::isActive).map(_ -> entry.ownership().uid());
    return new ShareCoverage(
        all,
        Stream.concat(shares.stream(), added.stream()).toList(),
        Stream.concat(owners.stream(), owner).distinct().toList());
  }

  public boolean isShared() {
    return !owners.isEmpty();
  }

  /// Returns the shared directories that contain this place, outermost first.
  public List<InodeId> directories() {
    return shares.stream().filter(Share::isActive).map(Share::directory).distinct().toList();
  }

  public List<Share.Grantee> grantees() {
    return shares.stream().filter(Share::isActive).map(Share::grantee).distinct().toList();
  }

  /// Returns the grantees and the owners of the shared directories.
  public List<Share.Grantee> members() {
    return Stream.concat(grantees().stream(), owners.stream().map(Share.Grantee::user)).toList();
  }

  /// Returns the highest role that the shares give a grantee.
  public NamespaceRole role(Share.Grantee grantee) {
    return shares.stream()
        .filter(it -> it.grantee().equals(grantee))
        .map(Share::role)
        .reduce(NamespaceRole.NONE, NamespaceRole::max);
  }

  /// Returns whether an ACL already has the entries of these shares, so that its mask is the choice
  /// of the file's owner.
  public boolean marks(List<Acl.Entry> acl) {
    return acl.stream().anyMatch(it -> it.tag() == Acl.Tag.USER && owners.contains(it.id()));
  }
}
