package io.skerry.metadata.rpc.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.metadata.rpc.audit.AuditFiles.Segment;
import io.skerry.proto.rpc.AuditGapInfo;
import io.skerry.proto.rpc.AuditRecordInfo;
import io.skerry.proto.rpc.SearchAuditReply;
import io.skerry.proto.rpc.SearchAuditRequest;
import io.skerry.proto.types.Labeled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The searchable copy of one server's audit records, in files of bounded total size. A failure to
/// write fails no request; searches report it. Thread-safe.
public final class AuditLog implements AutoCloseable {
  static final int MAX_FILES_PER_SEARCH = 8;

  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
  private static final long FILE_BYTES = 1 << 20;

  /// A clock that is further behind the last record has been set back.
  private static final long MAX_CLOCK_LAG_MICROS = 1_000_000;

  /// Each category has its own files, so that a flood of requests cannot displace the records of
  /// more privileged ones.
  enum Category implements Labeled {
    ADMIN("administrators' changes"),
    USER("sign-ins and users' changes"),
    ACCESS("file operations and gateways' requests"),
    REFUSED("denied and failed requests");

    private final String contents;

    Category(String contents) {
      this.contents = contents;
    }
  }

  /// @param bulk whether it holds what callers produce beyond their allowance, so that one caller's
  ///   flood displaces neither the records of ordinary activity nor those that preceded the flood
  private record Series(Category category, boolean bulk) {}

  private final String server;
  private final InstantSource clock;
  private final Map<Series, AuditFiles> files = new LinkedHashMap<>();
  private final AuditAllowances allowances = new AuditAllowances();
  private long lastMicros;
  private long lostRecords;
  private long lostUntilMicros;
  private boolean open;

  /// Touches no file before [#open].
  public AuditLog(Path directory, String server, InstantSource clock) {
    this(directory, server, clock, FILE_BYTES);
  }

  AuditLog(Path directory, String server, InstantSource clock, long fileBytes) {
    this.server = server;
    this.clock = clock;
    for (Category category : Category.values()) {
      files.put(
          new Series(category, false), new AuditFiles(directory, category.label(), fileBytes));
      if (category != Category.ADMIN) {
        files.put(
            new Series(category, true),
            new AuditFiles(directory, category.label() + "-bulk", fileBytes));
      }
    }
  }

  String server() {
    return server;
  }

  /// Starts storing records. The caller must have locked the data directory.
  public synchronized void open() {
    open = true;
    for (AuditFiles category : files.values()) {
      try {
        category.load();
      } catch (IOException e) {
        LOG.atError().setCause(e).log("cannot read the audit log");
      }
    }
  }

  /// Stores a record with the current time, which it makes unique so that pages can end anywhere.
  synchronized void append(Category category, AuditRecordInfo.Builder record) {
    if (!open) {
      return;
    }
    long now = AuditLines.micros(clock.instant());
    lastMicros = lastMicros - now > MAX_CLOCK_LAG_MICROS ? now : Math.max(now, lastMicros + 1);
    AuditRecordInfo timed = record.setTimeMicros(lastMicros).build();
    String caller = category + " " + timed.getPrincipal().split(" ", 2)[0];
    int bytes = Math.min(timed.getSerializedSize(), AuditLines.MAX_BYTES);
    boolean bulk = category != Category.ADMIN && !allowances.admit(caller, bytes, lastMicros);
    try {
      Objects.requireNonNull(files.get(new Series(category, bulk))).append(timed);
    } catch (IOException e) {
      lostUntilMicros = lastMicros + 1;
      if (Long.bitCount(++lostRecords) == 1) {
        LOG.atError().setCause(e).addKeyValue("lost", lostRecords).log("cannot store audit record");
      }
    }
  }

  /// Returns one page of this server's records, after reading about [#MAX_FILES_PER_SEARCH] files.
  public SearchAuditReply search(SearchAuditRequest request) {
    long until = AuditSearch.until(request);
    Predicate<AuditRecordInfo> filter = AuditSearch.filter(request);
    SearchAuditReply.Builder reply = SearchAuditReply.newBuilder().addAllGaps(gaps());
    int read = 0;
    for (Segment segment : segments(request.getSinceMicros(), until)) {
      long next = segment.lastMicros() + 1;
      long newer = reply.getRecordsList().stream().filter(it -> it.getTimeMicros() >= next).count();
      // The next page must start earlier than this one.
      if (next < until && (read >= MAX_FILES_PER_SEARCH || newer >= AuditSearch.PAGE_SIZE)) {
        reply.setNextMicros(next);
        break;
      }
      read++;
      try {
        new String(Files.readAllBytes(segment.path()), UTF_8)
            .lines().toList().reversed().stream()
                .filter(AuditSearch.lineFilter(request))
                .flatMap(line -> AuditLines.parse(line, server).stream())
                .filter(filter)
                .limit(AuditSearch.PAGE_SIZE + 1)
                .forEach(reply::addRecords);
      } catch (IOException e) {
        reply.addGaps(gap(0, "cannot read its audit file " + segment.path().getFileName()));
      }
    }
    return AuditSearch.merge(request, List.of(reply.build()));
  }

  /// Returns the files that overlap a period, the one with the newest record first.
  private synchronized List<Segment> segments(long since, long until) {
    return files.values().stream()
        .flatMap(it -> it.segments().stream())
        .filter(it -> it.bytes() > 0 && it.lastMicros() >= since && it.firstMicros() < until)
        .sorted(Comparator.comparingLong(Segment::lastMicros).reversed())
        .toList();
  }

  private synchronized List<AuditGapInfo> gaps() {
    List<AuditGapInfo> gaps = new ArrayList<>();
    files.forEach(
        (series, it) -> it.deletedUntil().ifPresent(until -> gaps.add(deletion(series, until))));
    if (lostRecords > 0) {
      gaps.add(gap(lostUntilMicros, "failed to store " + lostRecords + " record(s); see its log"));
    }
    return gaps;
  }

  private AuditGapInfo deletion(Series series, long until) {
    return gap(
        until,
        "has deleted its records of %s%s from before %s to limit their size"
            .formatted(
                series.category().contents,
                series.bulk() ? " by very busy callers" : "",
                AuditLines.instant(until).truncatedTo(ChronoUnit.SECONDS)));
  }

  private AuditGapInfo gap(long until, String description) {
    return AuditSearch.gap(server, until, description);
  }

  @Override
  public synchronized void close() throws IOException {
    open = false;
    for (AuditFiles category : files.values()) {
      category.close();
    }
  }
}
