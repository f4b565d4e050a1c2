package io.skerry.proto.wire;

import io.skerry.proto.health.DataMovement;
import io.skerry.proto.health.DataProtection;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.DataLocationInfo;
import io.skerry.proto.rpc.DataMovementInfo;
import io.skerry.proto.rpc.DataProtectionInfo;
import io.skerry.proto.rpc.NoticeInfo;
import io.skerry.proto.rpc.ProblemInfo;
import io.skerry.proto.rpc.SubjectInfo;
import io.skerry.proto.types.DataLocation;
import io.skerry.proto.types.Labeled;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Converts the values in a health report to and from protobuf. Decoding accepts reports from newer
/// servers: an unknown code becomes `UNKNOWN`, and an unknown kind of subject becomes the cluster.
public final class HealthMessages {
  private HealthMessages() {}

  public static ProblemInfo encode(HealthProblem problem) {
    return ProblemInfo.newBuilder()
        .setCode(problem.code().label())
        .setSubject(encode(problem.subject()))
        .addAllAffected(problem.affected().stream().map(HealthMessages::encode).toList())
        .setDescription(problem.description())
        .setAutomaticAction(problem.automaticAction())
        .setOperatorAction(problem.operatorAction())
        .build();
  }

  public static NoticeInfo encode(HealthNotice notice) {
    return NoticeInfo.newBuilder()
        .setCode(notice.code().label())
        .setSubject(encode(notice.subject()))
        .addAllAffected(notice.affected().stream().map(HealthMessages::encode).toList())
        .setDescription(notice.description())
        .build();
  }

  public static DataMovementInfo encode(DataMovement movement) {
    return DataMovementInfo.newBuilder()
        .setKind(WireEnum.MOVEMENT_KIND.encode(movement.kind()))
        .setNode(movement.node())
        .setCopiedReplicas(movement.copiedReplicas())
        .setRemainingReplicas(movement.remainingReplicas())
        .setPlacementGroups(movement.placementGroups())
        .setEtaSeconds(movement.etaSeconds())
        .setComplete(movement.complete())
        .setNamespace(movement.namespace())
        .setPhase(movement.phase())
        .build();
  }

  public static DataProtectionInfo encode(DataProtection protection) {
    DataProtectionInfo.Builder info =
        DataProtectionInfo.newBuilder()
            .setSingleMachine(protection.singleMachine())
            .setUnprotectedBytes(protection.unprotectedBytes())
            .setAtRisk(protection.atRisk())
            .setOperatorAction(protection.operatorAction());
    protection
        .lastBackup()
        .ifPresent(it ->
            info.setLastBackup(
                DataProtectionInfo.CompleteBackup.newBuilder()
                    .setId(it.id())
                    .setStore(it.store())
                    .setCreatedAtMillis(it.created().toEpochMilli())
                    .setAgeMillis(it.age().toMillis())));
    return info.build();
  }

  public static DataLocationInfo encode(DataLocation location) {
    return DataLocationInfo.newBuilder()
        .setLocalBytes(location.localBytes())
        .setExternalBytes(location.externalBytes())
        .putAllStoreBytes(location.storeBytes())
        .build();
  }

  private static SubjectInfo encode(Subject subject) {
    return SubjectInfo.newBuilder()
        .setKind(WireEnum.SUBJECT_KIND.encode(subject.kind()))
        .setId(subject.id())
        .build();
  }

  public static HealthProblem decode(ProblemInfo info) {
    return new HealthProblem(
        Labeled.parse(ProblemCode.class, info.getCode()).orElse(ProblemCode.UNKNOWN),
        decode(info.getSubject()),
        info.getAffectedList().stream().map(HealthMessages::decode).toList(),
        info.getDescription(),
        info.getAutomaticAction(),
        info.getOperatorAction());
  }

  public static HealthNotice decode(NoticeInfo info) {
    return new HealthNotice(
        Labeled.parse(NoticeCode.class, info.getCode()).orElse(NoticeCode.UNKNOWN),
        decode(info.getSubject()),
        info.getAffectedList().stream().map(HealthMessages::decode).toList(),
        info.getDescription());
  }

  /// Returns empty for a kind of movement that this version does not know.
  public static Optional<DataMovement> decode(DataMovementInfo info) {
    return WireEnum.MOVEMENT_KIND
        .find(info.getKind())
        .map(kind ->
            new DataMovement(
                kind,
                info.getNode(),
                info.getCopiedReplicas(),
                info.getRemainingReplicas(),
                info.getPlacementGroups(),
                info.getEtaSeconds(),
                info.getComplete(),
                info.getNamespace(),
                info.getPhase()));
  }

  public static DataProtection decode(DataProtectionInfo info) {
    return new DataProtection(
        Optional.of(info.getLastBackup())
            .filter(any -> info.hasLastBackup())
            .map(it ->
                new DataProtection.CompleteBackup(
                    it.getId(),
                    it.getStore(),
                    Instant.ofEpochMilli(it.getCreatedAtMillis()),
                    Duration.ofMillis(it.getAgeMillis()))),
        info.getSingleMachine(),
        info.getUnprotectedBytes(),
        info.getAtRisk(),
        info.getOperatorAction());
  }

  public static DataLocation decode(DataLocationInfo info) {
    return new DataLocation(info.getLocalBytes(), info.getExternalBytes(), info.getStoreBytesMap());
  }

  private static Subject decode(SubjectInfo info) {
    return WireEnum.SUBJECT_KIND
        .find(info.getKind())
        .map(kind -> new Subject(kind, info.getId()))
        .orElse(Subject.CLUSTER);
  }
}
