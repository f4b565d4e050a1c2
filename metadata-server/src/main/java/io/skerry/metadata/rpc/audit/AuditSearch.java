package io.skerry.metadata.rpc.audit;

import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.rpc.AuditGapInfo;
import io.skerry.proto.rpc.AuditRecordInfo;
import io.skerry.proto.rpc.SearchAuditReply;
import io.skerry.proto.rpc.SearchAuditRequest;
import io.skerry.proto.rpc.WireAuditOutcome;
import io.skerry.proto.types.AuditOutcome;
import io.skerry.proto.wire.WireEnum;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/// The rules of a search: which records match, and how the pages of several logs combine.
final class AuditSearch {
  static final int PAGE_SIZE = 100;

  private static final int MAX_TEXT_CHARS = 500;

  private AuditSearch() {}

  static long until(SearchAuditRequest request) {
    return request.getUntilMicros() == 0 ? Long.MAX_VALUE : request.getUntilMicros();
  }

  static void validate(SearchAuditRequest request) {
    if (request.getText().length() + request.getUser().length() > MAX_TEXT_CHARS) {
      throw RpcException.invalid("the text is limited to " + MAX_TEXT_CHARS + " characters");
    }
    if (request.getSinceMicros() >= until(request)) {
      throw RpcException.invalid("the start of the period must precede its end");
    }
  }

  /// Selects the lines that have the text. It also drops most lines that [#filter] would, because
  /// parsing them takes most of the time.
  static Predicate<String> lineFilter(SearchAuditRequest request) {
    String outcome =
        WireEnum.AUDIT_OUTCOME.find(request.getOutcome()).map(AuditOutcome::label).orElse("");
    String text = String.join(" ", request.getText(), request.getUser(), outcome);
    List<String> words = List.of(text.toLowerCase(Locale.ROOT).strip().split("\\s+", -1));
    return line -> words.stream().allMatch(line.toLowerCase(Locale.ROOT)::contains);
  }

  static Predicate<AuditRecordInfo> filter(SearchAuditRequest request) {
    return record ->
        record.getTimeMicros() >= request.getSinceMicros()
            && record.getTimeMicros() < until(request)
            && (request.getOutcome() == WireAuditOutcome.AUDIT_OUTCOME_UNSPECIFIED
                || request.getOutcome() == record.getOutcome())
            && (request.getUser().isEmpty() || isBy(record, request.getUser()));
  }

  /// Matches `alice` and `user/alice` with a principal such as `user/alice as uid 7`.
  private static boolean isBy(AuditRecordInfo record, String user) {
    String principal = record.getPrincipal().split(" ", 2)[0];
    return principal.equals(user) || principal.endsWith('/' + user);
  }

  /// Returns the newest records of the period that all the pages cover, and the gaps in it.
  static SearchAuditReply merge(SearchAuditRequest request, List<SearchAuditReply> pages) {
    List<AuditRecordInfo> records =
        pages.stream()
            .flatMap(it -> it.getRecordsList().stream())
            .sorted(Comparator.comparingLong(AuditRecordInfo::getTimeMicros).reversed())
            .toList();
    long next =
        Math.max(
            pages.stream().mapToLong(SearchAuditReply::getNextMicros).max().orElse(0),
            records.size() > PAGE_SIZE ? records.get(PAGE_SIZE - 1).getTimeMicros() : 0);
    long start = Math.max(next, request.getSinceMicros());
    return SearchAuditReply.newBuilder()
        .addAllRecords(records.stream().filter(it -> it.getTimeMicros() >= next).toList())
        .setNextMicros(next > request.getSinceMicros() ? next : 0)
        .addAllGaps(
            pages.stream()
                .flatMap(it -> it.getGapsList().stream())
                .filter(it -> it.getUntilMicros() == 0 || it.getUntilMicros() > start)
                .toList())
        .build();
  }

  /// @param description completes a sentence that starts with the server
  static AuditGapInfo gap(String server, long untilMicros, String description) {
    return AuditGapInfo.newBuilder()
        .setServer(server)
        .setUntilMicros(untilMicros)
        .setDescription("metadata server " + server + ' ' + description)
        .build();
  }
}
