package io.skerry.metadata.rules.share;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.rules.permission.TreeSurvey;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.PosixId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// Keeps a member who writes only through shares from putting other users' files where their owners
/// cannot reach them. Unlike a deletion, that would leave nothing in the trash.
public final class LockoutCheck {
  /// Stands for every member of a group grantee, because the members are not known here.
  private static final int GROUP_MEMBER = PosixId.INVALID;

  private static final Access OPEN = new Access(Collections.emptyMap());
  private static final Access CLOSED = new Access(Collections.singletonMap(GROUP_MEMBER, false));

  private final StateReader state;
  private final Caller caller;

  public LockoutCheck(StateReader state, Caller caller) {
    this.state = state;
    this.caller = caller;
  }

  /// Whether the members of its shares can list a directory, by uid.
  public record Access(Map<Integer, Boolean> users) {
    boolean admits(int uid) {
      return users.getOrDefault(uid, users.getOrDefault(GROUP_MEMBER, true));
    }
  }

  private boolean applies() {
    return caller.grants().hasShares()
        && !caller.grants().userRole().includes(NamespaceRole.WRITER);
  }

  /// Returns the access to an inode, for [#requireRestrictable].
  public Access access(Inode inode) {
    return applies() && inode.isDirectory()
        ? access(inode, ShareCoverage.of(state, inode.namespace(), inode.id()))
        : OPEN;
  }

  private Access access(Inode directory, ShareCoverage coverage) {
    Map<Integer, Boolean> users = new TreeMap<>();
    coverage.members().stream()
        .filter(it -> it.tag() == Acl.Tag.USER)
        .forEach(it -> users.put(it.id(), admits(directory, it.id(), PosixId.INVALID)));
    List<Share.Grantee> groups =
        coverage.grantees().stream().filter(it -> it.tag() == Acl.Tag.GROUP).toList();
    Stream<Integer> named =
        Acls.entries(state, directory.namespace(), directory.extras().acl()).stream()
            .filter(it -> it.tag() == Acl.Tag.USER)
            .map(Acl.Entry::id);
    for (int uid : Stream.concat(named, Stream.of(GROUP_MEMBER)).toList()) {
      users.putIfAbsent(uid, groups.stream().allMatch(it -> admits(directory, uid, it.id())));
    }
    return new Access(users);
  }

  private boolean admits(Inode directory, int uid, int gid) {
    var member =
        new Caller("", uid, gid, List.of(), /* superuser= */ false)
            .withWithdrawals(caller.withdrawn());
    return Permissions.grants(state, member, directory, Permissions.READ | Permissions.EXECUTE);
  }

  /// Refuses new permissions of a directory that exclude the owner of something in it.
  public void requireRestrictable(Inode changed, Access before) throws RejectedException {
    Optional<String> obstacle = obstacle(changed, before, access(changed));
    if (obstacle.isPresent()) {
      throw RejectedException.notPermitted(
          "A member of a share cannot restrict a directory that contains %s; move them out first"
              .formatted(obstacle.get()));
    }
  }

  /// Refuses to give a file or tree a name in `to` if that excludes the owner of something in it.
  ///
  /// @throws RejectedException CROSS_NAMESPACE, which makes `mv` copy and delete instead
  void requireMovable(Inode root, InodeId from, Inode to) throws RejectedException {
    if (!applies()) {
      return;
    }
    ShareCoverage before = ShareCoverage.of(state, to.namespace(), from);
    Set<InodeId> passed = new TreeSet<>();
    ancestors(to.namespace(), from).forEach(it -> passed.add(it.id()));
    ShareCoverage after = ShareCoverage.none(state, to.namespace());
    Access access = OPEN;
    for (Inode directory : ancestors(to.namespace(), to.id())) {
      after = after.at(directory);
      access = passed.contains(directory.id()) ? access : both(access, access(directory, after));
    }
    Optional<String> obstacle =
        obstacle(root, OPEN, after.members().containsAll(before.members()) ? access : CLOSED);
    if (obstacle.isPresent()) {
      throw new RejectedException(
          ErrorCode.CROSS_NAMESPACE,
          "A member of a share cannot move %s to a directory with fewer members; copy them instead"
              .formatted(obstacle.get()));
    }
  }

  private List<Inode> ancestors(int namespace, InodeId directory) {
    return Ancestry.of(state, namespace, directory, ShareCoverage.MAX_DEPTH)
        .map(Ancestry::chain)
        .orElse(List.of());
  }

  private static Access both(Access first, Access second) {
    Map<Integer, Boolean> users = new TreeMap<>(first.users());
    users.putAll(second.users());
    users.replaceAll((uid, _) -> first.admits(uid) && second.admits(uid));
    return new Access(users);
  }

  /// Describes the entries of a tree whose owners would lose access.
  private Optional<String> obstacle(Inode root, Access before, Access after)
      throws RejectedException {
    IntPredicate excluded = uid -> uid != caller.uid() && before.admits(uid) && !after.admits(uid);
    if (both(before, after).users().keySet().stream().noneMatch(excluded::test)) {
      return Optional.empty();
    }
    return TreeSurvey.of(state, caller, root).owners().stream()
        .filter(excluded::test)
        .findFirst()
        .map(uid -> "files of " + caller.names().user(uid));
  }
}
