package io.skerry.metadata.rpc.audit;

import io.skerry.proto.rpc.AuditRecordInfo;
import io.skerry.proto.types.AuditOutcome;
import io.skerry.proto.types.Labeled;
import io.skerry.proto.wire.WireEnum;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The format of the audit files: a line for each record, with tab-separated fields.
final class AuditLines {
  /// No line is longer, in UTF-8.
  static final int MAX_BYTES = 32 << 10;

  private static final int FIELDS = 7;
  private static final int MAX_NAME_CHARS = 200;
  private static final int MAX_ACTION_CHARS = 5_000;
  private static final int MAX_RESULT_CHARS = 1_000;

  /// Characters that could start a field or a line, or hide or reorder text on a screen.
  private static final Pattern UNSAFE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

  private AuditLines() {}

  static String format(AuditRecordInfo record) {
    return String.join(
            "\t",
            instant(record.getTimeMicros()).toString(),
            WireEnum.AUDIT_OUTCOME.decode(record.getOutcome()).label(),
            field(record.getPrincipal(), MAX_NAME_CHARS),
            field(record.getCredential(), MAX_NAME_CHARS),
            field(record.getAddress(), MAX_NAME_CHARS),
            field(record.getAction(), MAX_ACTION_CHARS),
            field(record.getResult(), MAX_RESULT_CHARS))
        + '\n';
  }

  /// Returns empty for a line that is blank or damaged.
  static Optional<AuditRecordInfo> parse(String line, String server) {
    String[] fields = line.split("\t", -1);
    if (fields.length != FIELDS) {
      return Optional.empty();
    }
    try {
      long time = micros(Instant.parse(fields[0]));
      return Labeled.parse(AuditOutcome.class, fields[1])
          .map(outcome ->
              AuditRecordInfo.newBuilder()
                  .setTimeMicros(time)
                  .setServer(server)
                  .setOutcome(WireEnum.AUDIT_OUTCOME.encode(outcome))
                  .setPrincipal(fields[2])
                  .setCredential(fields[3])
                  .setAddress(fields[4])
                  .setAction(fields[5])
                  .setResult(fields[6])
                  .build());
    } catch (DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }

  static long micros(Instant time) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, time);
  }

  static Instant instant(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }

  /// Shortens the text before it is escaped too, so that a huge argument costs little.
  private static String field(String text, int maxChars) {
    String escaped =
        UNSAFE
            .matcher(AuditSubject.truncate(text, maxChars))
            .replaceAll(
                it -> Matcher.quoteReplacement("\\x{%x}".formatted(it.group().codePointAt(0))));
    return AuditSubject.truncate(escaped, maxChars);
  }
}
