package io.skerry.client.internal.admin;

import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.ClusterDescription.MetadataGroup;
import io.skerry.client.admin.ClusterDescription.Node;
import io.skerry.client.admin.ClusterDescription.PlacementGroup;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.admin.IdRange;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.NodeTelemetry;
import io.skerry.client.admin.UpgradeStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import io.skerry.proto.health.AsyncSiteStatus;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.rpc.AsyncSiteInfo;
import io.skerry.proto.rpc.CallTotals;
import io.skerry.proto.rpc.DescribeClusterReply;
import io.skerry.proto.rpc.DiskInfo;
import io.skerry.proto.rpc.GroupInfo;
import io.skerry.proto.rpc.HealthReply;
import io.skerry.proto.rpc.NamespaceInfo;
import io.skerry.proto.rpc.NodeInfo;
import io.skerry.proto.rpc.NoticeInfo;
import io.skerry.proto.rpc.RoleGrant;
import io.skerry.proto.rpc.Telemetry;
import io.skerry.proto.rpc.UpgradeReply;
import io.skerry.proto.rpc.UserGroupInfo;
import io.skerry.proto.rpc.UserInfo;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.wire.HealthMessages;
import io.skerry.proto.wire.WireEnum;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Converts cluster service responses to public API records.
final class ClusterMapper {
  private ClusterMapper() {}

  static ClusterDescription description(DescribeClusterReply reply) {
    return new ClusterDescription(
        reply.getCluster(),
        reply.getIncarnation(),
        reply.getGroupsList().stream().map(ClusterMapper::group).toList(),
        reply.getNodesList().stream().map(ClusterMapper::node).toList(),
        reply.getPlacementGroupsList().stream()
            .map(pg ->
                new PlacementGroup(
                    pg.getPg(),
                    pg.getEpoch(),
                    pg.getNodesList(),
                    pg.getStatesList().stream().map(WireEnum.PLACEMENT_STATE::decode).toList(),
                    pg.getReplicas(),
                    pg.getStripe()))
            .toList(),
        reply.getMapVersion());
  }

  private static MetadataGroup group(GroupInfo group) {
    return new MetadataGroup(
        group.getGroup(),
        Optional.of(group.getLeader()).filter(leader -> !leader.isEmpty()),
        group.getMembersList(),
        group.getAppliedIndex());
  }

  private static Node node(NodeInfo node) {
    return new Node(
        node.getNode(),
        node.getName(),
        WireEnum.ROLE.decode(node.getRole()),
        node.getSite(),
        node.getRack(),
        node.getAddress(),
        WireEnum.NODE_STATE.decode(node.getState()),
        node.getCapacityBytes(),
        node.getFreeBytes(),
        Duration.ofMillis(node.getLastSeenMillisAgo()),
        WireEnum.ADMIN_STATE.decode(node.getAdminState()),
        node.hasTelemetry() ? Optional.of(telemetry(node.getTelemetry())) : Optional.empty());
  }

  private static NodeTelemetry telemetry(Telemetry report) {
    return new NodeTelemetry(
        report.getInstanceId(),
        Duration.ofMillis(report.getUptimeMillis()),
        report.getReadBytes(),
        report.getWrittenBytes(),
        calls(report.getReads()),
        calls(report.getWrites()),
        calls(report.getRequests()),
        report.getDisksList().stream().map(ClusterMapper::disk).toList());
  }

  private static NodeTelemetry.Calls calls(CallTotals totals) {
    return new NodeTelemetry.Calls(totals.getCount(), totals.getMicros() / 1e6);
  }

  private static NodeTelemetry.Disk disk(DiskInfo disk) {
    return new NodeTelemetry.Disk(
        disk.getPath(),
        disk.getCapacityBytes(),
        disk.getFreeBytes(),
        disk.getStoredBytes(),
        disk.getDraining(),
        Optional.of(disk.getFailure()).filter(it -> !it.isEmpty()));
  }

  static HealthReport health(HealthReply reply) {
    return new HealthReport(
        WireEnum.HEALTH_STATUS.decode(reply.getStatus()),
        reply.getProblemsList().stream().map(HealthMessages::decode).toList(),
        reply.getMissingReplicas(),
        reply.getInconsistent(),
        notices(reply.getActivitiesList()),
        notices(reply.getWarningsList()),
        reply.getMovementsList().stream()
            .flatMap(it -> HealthMessages.decode(it).stream())
            .toList(),
        HealthMessages.decode(reply.getProtection()));
  }

  private static List<HealthNotice> notices(List<NoticeInfo> notices) {
    return notices.stream().map(HealthMessages::decode).toList();
  }

  static NamespaceStatus namespace(NamespaceInfo namespace) {
    return new NamespaceStatus(
        namespace.getId(),
        namespace.getName(),
        namespace.getOwner(),
        namespace.getGroup(),
        namespace.getMode(),
        namespace.getMetadataGroup(),
        namespace.getBlockBytes(),
        namespace.getChunkBytes(),
        NamespaceSettings.parseKnown(namespace.getSettingsMap()),
        roles(namespace),
        namespace.getErasureCodedBytes(),
        namespace.getPendingTranscodeBytes(),
        namespace.getHistoryBytes(),
        namespace.getHistoryRows(),
        namespace.getAsyncSiteStatusList().stream().map(ClusterMapper::asyncSite).toList(),
        mirrorRoles(namespace),
        HealthMessages.decode(namespace.getDataLocation()),
        namespace.hasRelocation()
            ? HealthMessages.decode(namespace.getRelocation())
            : Optional.empty());
  }

  private static Map<String, MirrorConfig.Role> mirrorRoles(NamespaceInfo namespace) {
    Map<String, MirrorConfig.Role> roles = new TreeMap<>();
    namespace
        .getMirrorRolesMap()
        .forEach((link, wire) ->
            WireEnum.MIRROR_ROLE.find(wire).ifPresent(role -> roles.put(link, role)));
    return Collections.unmodifiableMap(roles);
  }

  private static AsyncSiteStatus asyncSite(AsyncSiteInfo site) {
    Instant time = Instant.ofEpochMilli(site.getRecoveryPointMillis());
    return new AsyncSiteStatus(
        site.getSite(),
        site.getBacklogBytes(),
        site.getBacklogSeconds(),
        site.getLowerBound(),
        site.getRecoveryPoint().isEmpty()
            ? Optional.empty()
            : Optional.of(new AsyncSiteStatus.RecoveryPoint(site.getRecoveryPoint(), time)),
        notices(site.getWarningsList()));
  }

  private static Map<String, NamespaceRole> roles(NamespaceInfo namespace) {
    Map<String, NamespaceRole> roles = new LinkedHashMap<>();
    for (RoleGrant grant : namespace.getRolesList()) {
      NamespaceRole.ofNumber(grant.getRole())
          .ifPresent(role -> roles.put(grant.getGrantee(), role));
    }
    return Collections.unmodifiableMap(roles);
  }

  static UserGroup group(UserGroupInfo group) {
    return new UserGroup(
        group.getName(),
        group.getGid(),
        Optional.of(group.getHomeSite()).filter(it -> !it.isEmpty()));
  }

  static UserAccount user(UserInfo user) {
    return new UserAccount(
        user.getName(),
        user.getUid(),
        user.getGroup(),
        user.getGid(),
        user.getGroupsList(),
        WireEnum.ROLE.find(user.getRole()),
        Optional.of(user.getLastActiveMillis()).filter(it -> it > 0).map(Instant::ofEpochMilli),
        Optional.of(user.getRevokedAtMillis())
            .filter(millis -> millis > 0)
            .map(Instant::ofEpochMilli),
        user.getImpersonationRangesList().stream()
            .map(range -> new IdRange(range.getFirst(), range.getLast()))
            .toList(),
        user.hasProvider()
            ? Optional.of(SignOnCalls.account(user.getProvider()))
            : Optional.empty(),
        Optional.of(user.getHomeSite()).filter(it -> !it.isEmpty()));
  }

  static UpgradeStatus upgrade(UpgradeReply reply) {
    return new UpgradeStatus(
        reply.getFormatLevel(), reply.getSupportedMap(), reply.getVersionsMap());
  }
}
