package io.skerry.metadata.codec;

import com.google.protobuf.ByteString;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.proto.stored.NamespaceRow;
import io.skerry.proto.stored.RoleRow;
import io.skerry.proto.stored.RolesRow;
import io.skerry.proto.stored.ShareRow;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.proto.types.VersionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Converts namespace rows to and from protobuf.
final class NamespaceRows {
  private NamespaceRows() {}

  static NamespaceRow encode(Namespace r) {
    NamespaceRow.Builder row = NamespaceRow.newBuilder();
    r.policy().erasureRule().ifPresent(rule -> setErasureRule(row, rule));
    r.tiering()
        .ifPresent(it ->
            row.setStore(it.store())
                .setStoreName(it.storeName())
                .setKeepLocalSeconds(it.keepLocal().map(Duration::toSeconds).orElse(-1L)));
    r.replicaSchedule()
        .ifPresent(it -> row.addAllReplicaSchedule(List.of(it.hourly(), it.daily(), it.weekly())));
    if (!r.roles().equals(Roles.OPEN)) {
      row.setRoles(row(r.roles()));
    }
    return row.setId(r.id())
        .setName(r.name())
        .setUid(r.uid())
        .setGid(r.gid())
        .setMode(r.mode())
        .setGroup(r.group())
        .setReplicas(r.policy().replicas())
        .setAutoReplicas(r.autoReplicas())
        .setMinReplicas(r.policy().minReplicas())
        .setMinSites(r.policy().minSites() > 1 ? r.policy().minSites() : 0)
        .setBlockBytes(r.policy().blockBytes())
        .setChunkBytes(r.policy().chunkBytes())
        .setInlineBytes(r.policy().inlineBytes())
        .setLeaderSite(r.leaderSite())
        .addAllSites(r.policy().sites().replicaSites())
        .addAllAsyncSites(r.policy().asyncSites())
        .addAllCacheSites(r.cacheSites())
        .setPendingChange(r.formerPolicies().pendingChange())
        .setFewestReplicas(r.formerPolicies().fewestReplicas())
        .addAllFormerSchemes(r.formerPolicies().schemes().stream().map(Object::toString).toList())
        .setWrappedKey(ByteString.copyFrom(r.wrappedKey()))
        .setKeyVersion(r.keyVersion())
        .setQuotaBytes(r.quota().bytes())
        .setQuotaInodes(r.quota().inodes())
        .setMaxOperations(r.rates().operations())
        .setMaxBandwidth(r.rates().bandwidth())
        .setSnapshotsHourly(r.history().hourly())
        .setSnapshotsDaily(r.history().daily())
        .setSnapshotsWeekly(r.history().weekly())
        .setHistoryMaxBytes(r.history().maxBytes())
        .setHistoryMaxRows(r.history().maxRows())
        .setVersions(r.versions().count())
        .setVersionsMaxAgeSeconds(r.versions().maxAgeSeconds())
        .setTrashSeconds(r.trashSeconds())
        .setCompression(r.policy().compression().number())
        .build();
  }

  private static void setErasureRule(NamespaceRow.Builder row, Namespace.ErasureRule rule) {
    row.setDataShards(rule.scheme().data())
        .setParityShards(rule.scheme().parity())
        .setErasureCodingAfterSeconds(rule.afterSeconds());
  }

  static Namespace decode(NamespaceRow r) {
    return new Namespace(
        r.getId(),
        r.getName(),
        r.getUid(),
        r.getGid(),
        r.getMode(),
        r.getGroup(),
        new Namespace.Policy(
            r.getReplicas(),
            r.getMinReplicas(),
            r.getBlockBytes(),
            r.getChunkBytes(),
            r.getInlineBytes(),
            Compression.ofNumber(r.getCompression())
                .orElseThrow(() ->
                    new IllegalArgumentException("unknown compression " + r.getCompression())),
            r.getDataShards() == 0
                ? Optional.empty()
                : Optional.of(
                    new Namespace.ErasureRule(
                        new ErasureScheme(r.getDataShards(), r.getParityShards()),
                        r.getErasureCodingAfterSeconds())),
            new SiteReplicas(r.getSitesList()),
            r.getAsyncSitesList(),
            Math.max(1, r.getMinSites())),
        r.getWrappedKey().toByteArray(),
        r.getKeyVersion(),
        new Namespace.Quota(r.getQuotaBytes(), r.getQuotaInodes()),
        r.getTrashSeconds(),
        r.getLeaderSite(),
        r.hasRoles() ? roles(r.getRoles()) : Roles.OPEN,
        new HistoryPolicy(
            r.getSnapshotsHourly(),
            r.getSnapshotsDaily(),
            r.getSnapshotsWeekly(),
            r.getHistoryMaxBytes(),
            r.getHistoryMaxRows()),
        new VersionPolicy(r.getVersions(), r.getVersionsMaxAgeSeconds()),
        tiering(r),
        r.getCacheSitesList(),
        replicaSchedule(r.getReplicaScheduleList()),
        formerPolicies(r),
        new Namespace.RateLimits(r.getMaxOperations(), r.getMaxBandwidth()),
        r.getAutoReplicas());
  }

  private static Namespace.FormerPolicies formerPolicies(NamespaceRow r) {
    return new Namespace.FormerPolicies(
        r.getPendingChange(),
        r.getFewestReplicas(),
        r.getFormerSchemesList().stream().flatMap(it -> ErasureScheme.parse(it).stream()).toList());
  }

  private static Optional<HistoryPolicy> replicaSchedule(List<Integer> counts) {
    if (!counts.isEmpty() && counts.size() < 3) {
      throw new IllegalArgumentException("incomplete snapshot schedule");
    }
    return counts.isEmpty()
        ? Optional.empty()
        : Optional.of(new HistoryPolicy(counts.get(0), counts.get(1), counts.get(2), 0, 0));
  }

  private static Optional<Namespace.Tiering> tiering(NamespaceRow r) {
    Optional<Duration> keepLocal =
        Optional.of(r.getKeepLocalSeconds()).filter(it -> it >= 0).map(Duration::ofSeconds);
    return r.getStore() == 0
        ? Optional.empty()
        : Optional.of(new Namespace.Tiering(r.getStore(), r.getStoreName(), keepLocal));
  }

  static RolesRow row(Roles roles) {
    return RolesRow.newBuilder()
        .setDefaultRole(roles.defaultRole().number())
        .addAllUsers(rows(roles.users()))
        .addAllGroups(rows(roles.groups()))
        .setLinksForbidden(!roles.linksAllowed())
        .addAllAudience(roles.audience())
        .addAllShares(roles.shares().stream().map(NamespaceRows::row).toList())
        .build();
  }

  private static List<RoleRow> rows(SortedMap<Integer, NamespaceRole> roles) {
    return roles.entrySet().stream()
        .map(it -> RoleRow.newBuilder().setId(it.getKey()).setRole(it.getValue().number()).build())
        .toList();
  }

  static Roles roles(RolesRow r) {
    return new Roles(
        role(r.getDefaultRole()),
        byId(r.getUsersList()),
        byId(r.getGroupsList()),
        r.getSharesList().stream().map(NamespaceRows::share).toList(),
        !r.getLinksForbidden(),
        Set.copyOf(r.getAudienceList()));
  }

  private static ShareRow row(Share share) {
    return ShareRow.newBuilder()
        .setDirectory(share.directory().value())
        .setGroup(share.grantee().tag() == Acl.Tag.GROUP)
        .setId(share.grantee().id())
        .setRole(share.role().number())
        .setGrantor(share.grantor())
        .setAuthority(share.authority().number())
        .setEndedMillis(share.endedMillis())
        .build();
  }

  private static Share share(ShareRow r) {
    return new Share(
        new InodeId(r.getDirectory()),
        r.getGroup() ? Share.Grantee.group(r.getId()) : Share.Grantee.user(r.getId()),
        role(r.getRole()),
        r.getGrantor(),
        Share.Authority.ofNumber(r.getAuthority()),
        r.getEndedMillis());
  }

  private static SortedMap<Integer, NamespaceRole> byId(List<RoleRow> rows) {
    SortedMap<Integer, NamespaceRole> roles = new TreeMap<>();
    rows.forEach(row -> roles.put(row.getId(), role(row.getRole())));
    return roles;
  }

  private static NamespaceRole role(int number) {
    return NamespaceRole.ofNumber(number)
        .orElseThrow(() -> new IllegalArgumentException("unknown namespace role " + number));
  }
}
