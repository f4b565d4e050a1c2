package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.rollback.LogGap;
import io.skerry.metadata.model.rollback.PartnerToken;
import io.skerry.metadata.model.rollback.RecentRevocations;
import io.skerry.metadata.model.rollback.RevocationEntry;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.model.rollback.Timeline;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.state.LogPosition;
import io.skerry.proto.stored.LogPositionInfo;
import io.skerry.proto.stored.PartnerTokenRow;
import io.skerry.proto.stored.RecentRevocationsRow;
import io.skerry.proto.stored.RevocationRow;
import io.skerry.proto.stored.RollbackRow;
import io.skerry.proto.stored.TimelineRow;
import java.util.List;

/// Converts the rows that concern rollbacks to and from protobuf.
public final class RollbackRows {
  /// Marks the gaps among the lost revocations. A restored backup of 0.1.0 has gaps before its
  /// format level allows another field.
  private static final String GAP = "review";

  private RollbackRows() {}

  static MessageLite message(Timeline r) {
    return TimelineRow.newBuilder()
        .setId(r.id())
        .setLastIndex(r.lastIndex())
        .setLastChunk(r.lastChunk())
        .setSkippedThrough(r.skippedThrough())
        .setEndedMillis(r.endedMillis())
        .build();
  }

  static Timeline timeline(TimelineRow r) {
    return new Timeline(
        r.getId(), r.getLastIndex(), r.getLastChunk(), r.getSkippedThrough(), r.getEndedMillis());
  }

  static RecentRevocationsRow message(RecentRevocations r) {
    return RecentRevocationsRow.newBuilder().addAllEntries(messages(r.entries())).build();
  }

  static RecentRevocations recent(RecentRevocationsRow r) {
    return new RecentRevocations(revocations(r.getEntriesList()));
  }

  static MessageLite message(Rollback r) {
    return RollbackRow.newBuilder()
        .setDetectedMillis(r.detectedMillis())
        .setAcknowledgedMillis(r.acknowledgedMillis())
        .addAllEvidence(r.evidence())
        .addAllLost(messages(r.lost()))
        .addAllLost(messages(r.gaps().stream().map(RollbackRows::entry).toList()))
        .addAllSettled(messages(r.settled()))
        .build();
  }

  private static RevocationEntry entry(LogGap gap) {
    return new RevocationEntry(
        gap.position().timeline(), gap.position().sequence(), true, gap.reason(), GAP);
  }

  static Rollback rollback(RollbackRow r) {
    List<RevocationEntry> lost = revocations(r.getLostList());
    return new Rollback(
        r.getDetectedMillis(),
        r.getAcknowledgedMillis(),
        r.getEvidenceList(),
        lost.stream().filter(it -> !it.setting().equals(GAP)).toList(),
        revocations(r.getSettledList()),
        lost.stream()
            .filter(it -> it.setting().equals(GAP))
            .map(it -> new LogGap(it.remedy(), new WithdrawalPosition(it.timeline(), it.number())))
            .toList());
  }

  static MessageLite message(PartnerToken r) {
    return PartnerTokenRow.newBuilder().setIdentity(r.identity()).setToken(r.token()).build();
  }

  static PartnerToken partnerToken(PartnerTokenRow r) {
    return new PartnerToken(r.getIdentity(), r.getToken());
  }

  public static LogPositionInfo message(LogPosition r) {
    return LogPositionInfo.newBuilder().setTimeline(r.timeline()).setIndex(r.index()).build();
  }

  public static LogPosition position(LogPositionInfo r) {
    return new LogPosition(r.getTimeline(), r.getIndex());
  }

  private static List<RevocationRow> messages(List<RevocationEntry> entries) {
    return entries.stream()
        .map(it ->
            RevocationRow.newBuilder()
                .setTimeline(it.timeline())
                .setNumber(it.number())
                .setAdministrative(it.administrative())
                .setRemedy(it.remedy())
                .setSetting(it.setting())
                .build())
        .toList();
  }

  private static List<RevocationEntry> revocations(List<RevocationRow> rows) {
    return rows.stream()
        .map(r ->
            new RevocationEntry(
                r.getTimeline(),
                r.getNumber(),
                r.getAdministrative(),
                r.getRemedy(),
                r.getSetting()))
        .toList();
  }
}
