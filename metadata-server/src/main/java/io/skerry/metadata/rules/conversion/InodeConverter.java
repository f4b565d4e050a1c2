package io.skerry.metadata.rules.conversion;

import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.permission.AccessProbe;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Converts inodes within one command. Converting an inode twice changes nothing. Not thread-safe.
final class InodeConverter {
  /// These bound the time for which a command blocks the commit loop.
  private static final int MAX_CHANGED_ROWS = 1_000;

  private static final int MAX_WORK = 20_000;

  /// As many as permission checks consider.
  private static final int MAX_LINKS = 64;

  private final Overlay state;
  private final Namespace namespace;
  private final LegacyShares legacy;
  private final Accounts accounts;
  private final long nowNanos;
  private final Map<Set<Share.Grantee>, List<Caller>> representatives = new LinkedHashMap<>();
  private final Map<Siblings, EntryAccess> plans = new LinkedHashMap<>();

  /// The paths whose directories have been converted, by the last one's ID.
  private final Map<Long, List<Inode>> paths = new LinkedHashMap<>();

  private long work;

  /// Inodes that convert alike.
  private record Siblings(
      long parent, boolean directory, boolean trashed, int uid, int gid, EntryAccess access) {}

  InodeConverter(Overlay state, Namespace namespace, Accounts accounts, long nowNanos) {
    this.state = state;
    this.namespace = namespace;
    this.legacy = new LegacyShares(namespace);
    this.accounts = accounts;
    this.nowNanos = nowNanos;
  }

  boolean isExhausted() {
    return work >= MAX_WORK || state.size() >= MAX_CHANGED_ROWS;
  }

  /// Converts an inode after the directories above it. Returns false if these used up the command's
  /// budget, so that the next command must continue.
  boolean convert(InodeId id) {
    Inode inode = get(id.value()).orElseThrow();
    // A staged file gets its permissions when it is published.
    boolean staged =
        inode.links() == 0
            && !inode.isDirectory()
            && inode.extras().acl() == 0
            && Privacy.isPrivate(state, inode);
    if (staged || inode.type() == FileType.SYMBOLIC_LINK) {
      return true;
    }
    List<List<Inode>> above = new ArrayList<>();
    for (long parent : parents(inode)) {
      if (!paths.containsKey(parent) && !convertPath(parent)) {
        return false;
      }
      above.add(Objects.requireNonNull(paths.get(parent)));
    }
    // Otherwise a directory above it has been deleted permanently, and no share reaches it.
    if (id.equals(InodeId.ROOT) || above.stream().anyMatch(it -> !it.isEmpty())) {
      var _ = convert(inode, above);
    }
    return true;
  }

  private List<Long> parents(Inode inode) {
    if (inode.id().equals(InodeId.ROOT)) {
      return List.of();
    }
    List<Long> parents = new ArrayList<>(List.of(inode.parent()));
    if (!inode.isDirectory() && inode.links() > 1) {
      state
          .scan(LinkName.of(namespace.id(), inode.id()), MAX_LINKS)
          .forEach(it -> parents.add(it.parent().value()));
    }
    return parents;
  }

  private boolean convertPath(long directory) {
    List<Inode> path = path(state, namespace.id(), directory);
    work += path.size();
    boolean inner = false;
    for (int i = 0; i < path.size(); i++) {
      Inode next = path.get(i);
      if (!legacy.missingFrom(next).isEmpty()
          || (inner && next.sharing().offer() == Sharing.Offer.INHERITED)) {
        path.set(i, convert(next, List.of(path.subList(0, i))));
        if (!path.get(i).equals(next) && isExhausted()) {
          return false;
        }
      }
      inner |= legacy.isShared(next);
    }
    paths.put(directory, path);
    return true;
  }

  /// Returns the directories from the root down to this one, also through the trash; empty if one
  /// of them has been deleted permanently.
  static List<Inode> path(StateReader state, int namespace, long directory) {
    List<Inode> path = new ArrayList<>();
    for (long next = directory; next != 0 && path.size() <= ShareCoverage.MAX_DEPTH; ) {
      Optional<Inode> found = state.get(Inode.key(namespace, new InodeId(next)));
      found.ifPresent(path::add);
      if (next == InodeId.ROOT.value()) {
        return new ArrayList<>(path.reversed());
      }
      next = found.map(Inode::parent).orElse(0L);
    }
    return List.of();
  }

  private Optional<Inode> get(long id) {
    return state.get(Inode.key(namespace.id(), new InodeId(id)));
  }

  private Inode convert(Inode inode, List<List<Inode>> above) {
    List<Inode> ancestors = above.stream().flatMap(List::stream).toList();
    List<Inode> all = Stream.concat(ancestors.stream(), Stream.of(inode)).toList();
    work += all.size();
    boolean trashed =
        inode.links() == 0
            || (!above.isEmpty()
                && above.stream().allMatch(path -> path.stream().anyMatch(it -> it.links() == 0)));
    ShareEntries entries = ShareEntries.of(legacy, all, trashed);
    if (entries.isEmpty()) {
      return inode;
    }
    EntryAccess stored = EntryAccess.of(state, inode);
    // An entry with an offer was converted earlier, and its ACL is its owner's choice.
    EntryAccess present =
        stored.offer() == Sharing.Offer.INHERITED
            ? stored.withoutWithdrawn(entries, trashed)
            : stored;
    Inode granted = withGrants(inode, all, present, trashed);
    Supplier<EntryAccess> planner = () -> plan(inode, granted, present, entries, above);
    Inode.Ownership owner = inode.ownership();
    var siblings =
        new Siblings(
            inode.parent(), inode.isDirectory(), trashed, owner.uid(), owner.gid(), present);
    EntryAccess planned =
        above.size() == 1 && granted.sharing().grants().isEmpty()
            ? plans.computeIfAbsent(siblings, _ -> planner.get())
            : planner.get();
    Inode result = planned.applyTo(state, granted);
    if (result.equals(inode)) {
      return inode;
    }
    result = present.equals(stored) ? result : FileKeys.markExposedIfRestricted(inode, result);
    state.put(result.withCtime(nowNanos));
    if (inode.links() == 0) {
      new DeletedInodes(state, namespace.id()).update(result);
    }
    if (inode.isDirectory()) {
      paths.values().removeIf(it -> it.contains(inode));
    }
    return result;
  }

  /// @param path ends with the inode
  private Inode withGrants(Inode inode, List<Inode> path, EntryAccess access, boolean trashed) {
    List<Share> missing = legacy.missingFrom(inode);
    if (missing.isEmpty()) {
      return inode;
    }
    // Another directory can have the path of one in the trash.
    String place = new Ancestry(path).path(namespace) + (trashed ? "\0" + inode.id().value() : "");
    boolean opensPrivate =
        inode.id().equals(InodeId.ROOT)
            && AccessPlanner.isOwnerOnly(access)
            && ShareEntries.mask(access.acl()) != 0;
    List<Grant> grants = new ArrayList<>(inode.sharing().grants());
    missing.forEach(it -> grants.add(accounts.grant(it, place, nowNanos, opensPrivate)));
    return inode.withSharing(inode.sharing().withGrants(grants));
  }

  private EntryAccess plan(
      Inode inode,
      Inode granted,
      EntryAccess present,
      ShareEntries entries,
      List<List<Inode>> above) {
    List<Inode> ancestors = above.stream().flatMap(List::stream).toList();
    Set<Share.Grantee> subjects = new LinkedHashSet<>(entries.members().keySet());
    subjects.add(Share.Grantee.group(inode.ownership().gid()));
    subjects.add(Share.Grantee.user(inode.ownership().uid()));
    ancestors.forEach(it -> subjects.add(Share.Grantee.user(it.ownership().uid())));
    present.acl().stream()
        .filter(it -> it.tag().isNamed())
        .forEach(it -> subjects.add(ShareEntries.subject(it)));
    // A shared directory cannot be withheld, so the members of a group may need different entries.
    for (Grant grant : granted.sharing().grants()) {
      if (present.acl().stream().noneMatch(grant.grantee()::isNamedBy)) {
        accounts.users().stream()
            .filter(it -> it.is(grant.grantee()))
            .limit(AclRules.MAX_ENTRIES)
            .forEach(it -> subjects.add(Share.Grantee.user(it.uid())));
      }
    }
    List<Caller> users =
        representatives.computeIfAbsent(
            subjects,
            it -> {
              work += accounts.users().size() / 4;
              return accounts.representatives(it);
            });
    work += (long) users.size() * (ancestors.size() + subjects.size());
    List<AccessProbe> probes = users.stream().map(it -> new AccessProbe(state, it, above)).toList();
    boolean inner = ancestors.stream().anyMatch(legacy::isShared);
    return new AccessPlanner(inode, granted, present, entries, probes).plan(inner, subjects);
  }
}
