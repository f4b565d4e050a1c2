package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.path.Destinations;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.PathRole;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Explains how a user or the members of a group can still read an entry after a share of it was
/// removed. Each reason is a phrase such as `the share of /data/team with group:staff`.
///
/// @param grantee a caller without privileges who stands for the grantee
public record RemainingAccess(Caller grantee, Namespace namespace, InodeId inode) {
  private static final int MAX_REASONS = 5;

  public List<String> execute(StateReader state) {
    Optional<Ancestry> location =
        Ancestry.of(state, namespace.id(), inode, ShareCoverage.MAX_DEPTH);
    if (location.isEmpty()) {
      return List.of();
    }
    Caller caller = grantee.in(state, namespace);
    List<String> reasons = new ArrayList<>();
    if (canUse(state, caller, location.get())) {
      List<Inode> chain = location.get().chain();
      for (int depth = 1; depth <= chain.size(); depth++) {
        addShares(state, caller, new Ancestry(chain.subList(0, depth)), reasons);
      }
      if (reasons.isEmpty()) {
        reasons.add(role(caller, location.get()));
      }
    }
    var below = new Destinations(state, caller, namespace.id());
    while (reasons.size() < MAX_REASONS && below.hasNext()) {
      Ancestry.of(state, namespace.id(), below.next(), ShareCoverage.MAX_DEPTH)
          .filter(it ->
              !it.inode().id().equals(inode) && it.contains(inode) && canUse(state, caller, it))
          .ifPresent(it -> addShares(state, caller, it, reasons));
    }
    return reasons.stream().distinct().limit(MAX_REASONS).toList();
  }

  private boolean canUse(StateReader state, Caller caller, Ancestry entry) {
    int bits = entry.inode().isDirectory() ? Permissions.EXECUTE : Permissions.READ;
    return (caller.grants().hasShares()
            || Permissions.hasRole(caller, namespace, NamespaceRole.READER))
        && entry.role(state, caller).isReachable()
        && Permissions.grants(state, caller, entry.inode(), bits);
  }

  private void addShares(StateReader state, Caller caller, Ancestry entry, List<String> reasons) {
    for (Share share : PathRole.shares(state, caller, entry.inode())) {
      reasons.add(
          "the share of %s with %s"
              .formatted(entry.path(namespace), caller.names().of(share.grantee())));
    }
  }

  private String role(Caller caller, Ancestry entry) {
    Inode target = entry.inode();
    String permission =
        target.ownership().uid() == caller.uid()
            ? "the ownership"
            : "the mode %04o%s"
                .formatted(
                    target.ownership().mode(), target.extras().acl() == 0 ? "" : " and the ACL");
    return "the role %s in /%s, with %s of %s"
        .formatted(
            Permissions.role(caller, namespace),
            namespace.name(),
            permission,
            entry.path(namespace));
  }
}
