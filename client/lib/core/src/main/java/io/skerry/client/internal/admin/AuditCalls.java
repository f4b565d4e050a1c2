package io.skerry.client.internal.admin;

import io.skerry.client.admin.AuditPage;
import io.skerry.client.admin.AuditQuery;
import io.skerry.client.admin.AuditRecord;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.AuditGapInfo;
import io.skerry.proto.rpc.AuditRecordInfo;
import io.skerry.proto.rpc.AuditServiceGrpc;
import io.skerry.proto.rpc.SearchAuditReply;
import io.skerry.proto.rpc.SearchAuditRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.WireEnum;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Searches the audit log with requests to the leader of the root group.
final class AuditCalls {
  /// Keeps microseconds within 64 bits.
  private static final Instant LATEST = Instant.parse("2200-01-01T00:00:00Z");

  private AuditCalls() {}

  static AuditPage search(MetadataCalls calls, AuditQuery query, int limit) throws SkerryException {
    if (limit < 1) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", "the limit must be positive");
    }
    var request = SearchAuditRequest.newBuilder().setUser(query.user()).setText(query.text());
    query.outcome().map(WireEnum.AUDIT_OUTCOME::encode).ifPresent(request::setOutcome);
    query.since().map(AuditCalls::micros).ifPresent(request::setSinceMicros);
    query.until().map(AuditCalls::micros).ifPresent(request::setUntilMicros);
    List<AuditRecord> records = new ArrayList<>();
    Set<AuditPage.Gap> gaps = new LinkedHashSet<>();
    do {
      SearchAuditReply page =
          calls.queryCluster(AuditServiceGrpc.getSearchAuditMethod(), request.build());
      page.getRecordsList().forEach(it -> records.add(record(it)));
      for (AuditGapInfo gap : page.getGapsList()) {
        gaps.add(
            new AuditPage.Gap(gap.getServer(), time(gap.getUntilMicros()), gap.getDescription()));
      }
      request.setUntilMicros(page.getNextMicros());
    } while (request.getUntilMicros() != 0 && records.size() < limit);
    Optional<Instant> next = time(request.getUntilMicros());
    if (records.size() > limit) {
      Instant last = records.get(limit - 1).time();
      records.removeIf(it -> it.time().isBefore(last));
      gaps.removeIf(it -> it.until().filter(until -> !until.isAfter(last)).isPresent());
      next = Optional.of(last);
    }
    return new AuditPage(records, next, List.copyOf(gaps));
  }

  private static AuditRecord record(AuditRecordInfo it) {
    return new AuditRecord(
        time(it.getTimeMicros()).orElse(Instant.EPOCH),
        it.getServer(),
        it.getPrincipal(),
        it.getCredential(),
        it.getAddress(),
        it.getAction(),
        WireEnum.AUDIT_OUTCOME.decode(it.getOutcome()),
        it.getResult());
  }

  /// Never returns 0, which means that the time is not set.
  private static long micros(Instant time) {
    return time.isAfter(Instant.EPOCH)
        ? ChronoUnit.MICROS.between(Instant.EPOCH, time.isAfter(LATEST) ? LATEST : time)
        : 1;
  }

  private static Optional<Instant> time(long micros) {
    return micros == 0
        ? Optional.empty()
        : Optional.of(Instant.EPOCH.plus(micros, ChronoUnit.MICROS));
  }
}
