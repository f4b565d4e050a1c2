package io.skerry.metadata.model.mirror;

import static io.skerry.proto.settings.NamespaceSetting.COMPRESSION;
import static io.skerry.proto.settings.NamespaceSetting.HISTORY_BYTES;
import static io.skerry.proto.settings.NamespaceSetting.HISTORY_ROWS;
import static io.skerry.proto.settings.NamespaceSetting.LINKS;
import static io.skerry.proto.settings.NamespaceSetting.QUOTA_BYTES;
import static io.skerry.proto.settings.NamespaceSetting.QUOTA_INODES;
import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_DAILY;
import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_HOURLY;
import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_WEEKLY;
import static io.skerry.proto.settings.NamespaceSetting.TRASH;
import static io.skerry.proto.settings.NamespaceSetting.VERSIONS;
import static io.skerry.proto.settings.NamespaceSetting.VERSIONS_MAX_AGE;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.AccountIdMap;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/// The part of a namespace's row that mirror links carry (ADR 0053). The placement of data is not
/// part of it.
///
/// @param uid the permanent owner
/// @param roles without the shares that have ended; whether links are allowed is a setting
/// @param settings those of [#SETTINGS]
public record MirroredPolicy(int uid, int gid, Roles roles, NamespaceSettings settings) {
  /// The settings of the snapshot schedule, which a replica can extend.
  public static final List<NamespaceSetting<Integer>> SCHEDULE =
      List.of(SNAPSHOTS_HOURLY, SNAPSHOTS_DAILY, SNAPSHOTS_WEEKLY);

  /// Each setting, with the value that prevails if both sides of a link have changed it: the one
  /// that permits less, or that keeps more history.
  private static final List<Rule<?>> RULES =
      List.of(
          new Rule<>(COMPRESSION, BinaryOperator.maxBy(Comparator.<Compression>naturalOrder())),
          new Rule<>(TRASH, BinaryOperator.maxBy(Comparator.<Duration>naturalOrder())),
          new Rule<>(QUOTA_BYTES, MirroredPolicy::lowerLimit),
          new Rule<>(QUOTA_INODES, MirroredPolicy::lowerLimit),
          new Rule<>(SNAPSHOTS_HOURLY, Math::max),
          new Rule<>(SNAPSHOTS_DAILY, Math::max),
          new Rule<>(SNAPSHOTS_WEEKLY, Math::max),
          new Rule<>(VERSIONS, Math::max),
          new Rule<>(
              VERSIONS_MAX_AGE,
              (a, b) -> Duration.ofSeconds(higherLimit(a.toSeconds(), b.toSeconds()))),
          new Rule<>(HISTORY_BYTES, MirroredPolicy::higherLimit),
          new Rule<>(HISTORY_ROWS, MirroredPolicy::higherLimit),
          new Rule<>(LINKS, Boolean::logicalAnd));

  /// The settings that links carry.
  public static final List<NamespaceSetting<?>> SETTINGS =
      RULES.stream().<NamespaceSetting<?>>map(Rule::setting).toList();

  /// That of a new namespace, to which the first merge of a two-way link compares both sides.
  public static final MirroredPolicy INITIAL =
      new MirroredPolicy(
          0,
          0,
          Roles.OPEN.withDefaultRole(NamespaceRole.NONE),
          NamespaceSettings.EMPTY.updatedBy(NamespaceSettings.EMPTY));

  private record Rule<T>(NamespaceSetting<T> setting, BinaryOperator<T> onConflict) {
    NamespaceSettings copy(NamespaceSettings from, NamespaceSettings to) {
      return to.with(setting, from.get(setting));
    }

    NamespaceSettings merge(Merge merge, NamespaceSettings to) {
      return to.with(setting, merge.value(it -> it.settings.get(setting), onConflict));
    }
  }

  public MirroredPolicy {
    roles =
        roles
            .withLinksAllowed(true)
            .withShares(roles.shares().stream().filter(it -> !it.hasEnded()).toList());
    NamespaceSettings carried = NamespaceSettings.EMPTY;
    for (Rule<?> rule : RULES) {
      carried = rule.copy(settings, carried);
    }
    settings = carried;
  }

  private static long lowerLimit(long first, long second) {
    return first == 0 || second == 0 ? Math.max(first, second) : Math.min(first, second);
  }

  private static long higherLimit(long first, long second) {
    return first == 0 || second == 0 ? 0 : Math.max(first, second);
  }

  public MirroredPolicy withRoles(Roles changed) {
    return new MirroredPolicy(uid, gid, changed, settings);
  }

  /// Returns a copy whose audience names one cluster differently.
  public MirroredPolicy withAudienceRenamed(String from, String to) {
    return withRoles(
        roles.withAudience(
            new TreeSet<>(
                roles.audience().stream().map(it -> it.equals(from) ? to : it).toList())));
  }

  /// Returns the partner's policy with this cluster's IDs. Leaves out the shares of directories
  /// that have no counterpart.
  public MirroredPolicy translated(
      AccountIdMap ids, Function<InodeId, Optional<InodeId>> directories) {
    SortedMap<Integer, NamespaceRole> users = new TreeMap<>();
    SortedMap<Integer, NamespaceRole> groups = new TreeMap<>();
    roles.users().forEach((id, role) -> users.put(ids.uid(id), role));
    roles.groups().forEach((id, role) -> groups.put(ids.gid(id), role));
    List<Share> shares = new ArrayList<>();
    for (Share share : roles.shares()) {
      Acl.Tag tag = share.grantee().tag();
      var grantee = new Share.Grantee(tag, ids.id(tag == Acl.Tag.GROUP, share.grantee().id()));
      directories
          .apply(share.directory())
          .map(it ->
              new Share(it, grantee, share.role(), ids.uid(share.grantor()), share.authority(), 0))
          .ifPresent(shares::add);
    }
    return new MirroredPolicy(
        ids.uid(uid),
        ids.gid(gid),
        new Roles(roles.defaultRole(), users, groups, shares, true, roles.audience()),
        settings);
  }

  /// Merges the policies of a link at one of its sides. A side claims a change as long as its value
  /// differs from its baseline, so no clock or counter is needed.
  ///
  /// @param seen this side's baseline
  /// @param seenByPeer the baseline to which the peer's policy is compared
  public record Merge(
      MirroredPolicy own, MirroredPolicy seen, MirroredPolicy peer, MirroredPolicy seenByPeer) {
    /// Returns the new policy of a two-way link's side. The users of both sides are its audience.
    public MirroredPolicy twoWay() {
      Set<String> audience = new TreeSet<>(own.roles.audience());
      audience.addAll(peer.roles.audience());
      // Each side keeps its permanent owner, unless that is only the administrator.
      return result(
          own.uid == 0 && peer.uid != 0 ? peer : own,
          new Everybody(value(it -> it.roles.defaultRole(), Merge::lower), audience));
    }

    /// Returns the new policy of a primary whose peer is the former primary.
    public MirroredPolicy failback() {
      return result(
          own.uid == seenByPeer.uid && own.gid == seenByPeer.gid ? peer : own,
          value(
              it -> new Everybody(it.roles.defaultRole(), it.roles.audience()),
              Everybody::intersection));
    }

    /// One value, because one side's role with the other's audience could grant what neither does.
    private record Everybody(NamespaceRole role, Set<String> audience) {
      Everybody intersection(Everybody other) {
        Set<String> common = new TreeSet<>(audience);
        common.retainAll(other.audience);
        return new Everybody(lower(role, other.role), common);
      }
    }

    private static NamespaceRole lower(NamespaceRole first, NamespaceRole second) {
      return first.includes(second) ? second : first;
    }

    private MirroredPolicy result(MirroredPolicy owner, Everybody everybody) {
      NamespaceSettings settings = NamespaceSettings.EMPTY;
      for (Rule<?> rule : RULES) {
        settings = rule.merge(this, settings);
      }
      var roles =
          new Roles(
              everybody.role(),
              new TreeMap<>(entries(it -> it.roles.users(), Merge::lower)),
              new TreeMap<>(entries(it -> it.roles.groups(), Merge::lower)),
              List.copyOf(entries(Merge::shares, Merge::narrower).values()),
              true,
              everybody.audience());
      return new MirroredPolicy(owner.uid, owner.gid, roles, settings);
    }

    private <T> T value(Function<MirroredPolicy, T> field, BinaryOperator<T> onConflict) {
      return choose(
          field.apply(own),
          field.apply(seen),
          field.apply(peer),
          field.apply(seenByPeer),
          onConflict);
    }

    /// A claim that was seen before and still differs has been answered by a change at this side.
    private static <T> T choose(T mine, T known, T theirs, T base, BinaryOperator<T> onConflict) {
      if (theirs.equals(mine) || theirs.equals(base)) {
        return mine;
      }
      return mine.equals(base) && !theirs.equals(known) ? theirs : onConflict.apply(mine, theirs);
    }

    /// In a conflict, a removal prevails.
    private <K, V> Map<K, V> entries(
        Function<MirroredPolicy, Map<K, V>> field, BinaryOperator<V> onConflict) {
      List<Map<K, V>> maps = Stream.of(own, seen, peer, seenByPeer).map(field).toList();
      Set<K> keys = new LinkedHashSet<>(maps.get(0).keySet());
      keys.addAll(maps.get(2).keySet());
      Map<K, V> merged = new LinkedHashMap<>();
      for (K key : keys) {
        List<Optional<V>> all = maps.stream().map(it -> Optional.ofNullable(it.get(key))).toList();
        choose(
                all.get(0),
                all.get(1),
                all.get(2),
                all.get(3),
                (a, b) -> a.flatMap(first -> b.map(second -> onConflict.apply(first, second))))
            .ifPresent(it -> merged.put(key, it));
      }
      return merged;
    }

    private static Map<List<Object>, Share> shares(MirroredPolicy policy) {
      Map<List<Object>, Share> shares = new LinkedHashMap<>();
      policy.roles.shares().forEach(it -> shares.put(List.of(it.directory(), it.grantee()), it));
      return shares;
    }

    private static Share narrower(Share first, Share second) {
      return Collections.min(
          List.of(first, second),
          Comparator.comparing(Share::role)
              .thenComparing(Share::authority)
              .thenComparingInt(Share::grantor));
    }
  }
}
