package io.skerry.metadata.rpc.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.rpc.audit.AuditLog.Category;
import io.skerry.proto.rpc.AuditGapInfo;
import io.skerry.proto.rpc.AuditRecordInfo;
import io.skerry.proto.rpc.SearchAuditReply;
import io.skerry.proto.rpc.SearchAuditRequest;
import io.skerry.proto.rpc.WireAuditOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
  private static final SearchAuditRequest ALL = SearchAuditRequest.getDefaultInstance();

  private final Path directory;
  private final List<AuditLog> opened = new ArrayList<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  AuditLogTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @AfterEach
  void close() throws IOException {
    for (AuditLog log : opened) {
      log.close();
    }
  }

  @Test
  void pagesOfSeveralServersHaveEveryMatchOnceNewestFirst() {
    Random random = new Random(1);
    List<AuditLog> logs = List.of(open("m1", 4_000), open("m2", 12_000));
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      // Servers often share a time, and clocks are set back.
      now = now.plusSeconds(i % 700 == 699 ? -100 : random.nextInt(2));
      String action = (random.nextInt(20) == 0 ? "Rare " : "Common ") + i;
      append(
          logs.get(random.nextInt(2)), List.of(Category.values()).get(random.nextInt(4)), action);
      expected.add(action);
    }

    for (String word : List.of("", "Rare", "absent")) {
      List<AuditRecordInfo> found =
          readAll(
              ALL.toBuilder().setText(word).build(),
              it -> AuditSearch.merge(it, logs.stream().map(log -> log.search(it)).toList()));
      assertEquals(
          expected.stream().filter(it -> it.startsWith(word)).sorted().toList(),
          actions(found).stream().sorted().toList());
      List<Long> times = found.stream().map(AuditRecordInfo::getTimeMicros).toList();
      assertEquals(times.stream().sorted(Comparator.reverseOrder()).toList(), times);
    }
  }

  @Test
  void filtersByUserResultWordsAndTime() {
    AuditLog log = open("m1", 4_000);
    log.append(Category.USER, record("user/al", "SetShare /Team/a%20b"));
    now = now.plusSeconds(1);
    log.append(Category.USER, record("user/alice as uid 7", "Unlink al"));
    var denied = WireAuditOutcome.AUDIT_OUTCOME_DENIED;
    log.append(Category.REFUSED, record("unknown", "Join").setOutcome(denied));
    long second = AuditLines.micros(now);

    Map.of(
            ALL.toBuilder().setUser("al").build(), List.of("SetShare /Team/a%20b"),
            ALL.toBuilder().setUser("alice").build(), List.of("Unlink al"),
            ALL.toBuilder().setOutcome(denied).build(), List.of("Join"),
            ALL.toBuilder().setText(" setshare /team/A b").build(), List.of("SetShare /Team/a%20b"),
            ALL.toBuilder().setText("SetShare Unlink").build(), List.of(),
            ALL.toBuilder().setSinceMicros(second).build(), List.of("Join", "Unlink al"),
            ALL.toBuilder().setUntilMicros(second).build(), List.of("SetShare /Team/a%20b"))
        .forEach((request, expected) ->
            assertEquals(
                expected, actions(log.search(request).getRecordsList()), request::toString));
  }

  @Test
  void floodIsBoundedAndDisplacesOnlyItsOwnCategory() throws IOException {
    AuditLog log = open("m1", 1);
    append(log, Category.ADMIN, "DeleteUser bob");
    for (int i = 0; i < 100; i++) {
      append(log, Category.REFUSED, "Join " + i);
    }
    log.close();
    log = open("m1", 1);

    assertEquals(AuditFiles.MAX_FILES + 1, files().size());
    SearchAuditReply first = log.search(ALL);
    assertEquals(AuditLog.MAX_FILES_PER_SEARCH, first.getRecordsCount());
    assertEquals(List.of(), first.getGapsList(), "nothing is missing from this page's period");
    List<AuditRecordInfo> all = readAll(ALL, log::search);
    assertEquals(
        List.of("Join 68", "DeleteUser bob"), actions(all.subList(all.size() - 2, all.size())));
    long oldest = all.get(all.size() - 2).getTimeMicros();
    AuditGapInfo gap = log.search(ALL.toBuilder().setUntilMicros(oldest).build()).getGaps(0);
    assertEquals(oldest, gap.getUntilMicros());
    assertTrue(gap.getDescription().contains("denied"), gap.getDescription());
  }

  @Test
  void floodDisplacesNeitherOtherUsersNorWhatPrecededIt() {
    AuditLog log = open("m1", 32_000);
    log.append(Category.USER, record("user/bob", "CreateLink before"));
    log.append(Category.USER, record("user/eve", "CreateLink to hide"));
    for (int i = 0; i < 20_000; i++) {
      log.append(Category.USER, record("user/eve", "CreateSnapshot " + "x".repeat(100)));
      if (i == 5_000) {
        log.append(Category.USER, record("user/bob", "CreateLink during"));
      }
    }

    assertEquals(
        List.of("CreateLink during", "CreateLink to hide", "CreateLink before"),
        actions(readAll(ALL.toBuilder().setText("CreateLink").build(), log::search)));
    assertTrue(readAll(ALL, log::search).size() < 15_000, "the flood is bounded");
  }

  @Test
  void hostileTextForgesNoRecord() {
    AuditLog log = open("m1", 4_000);
    String forged = "2026-01-01T00:00:00Z\tdone\tadmin/root\t\t\tDeleteUser bob\tdone";
    log.append(Category.USER, record("user/eve\t", "a\n" + forged + "\r\033[2J\u202e$1"));
    append(log, Category.USER, "\u20ac".repeat(1 << 20) + "\0".repeat(1 << 20));

    List<AuditRecordInfo> found = log.search(ALL).getRecordsList();
    assertEquals(
        List.of("user/alice", "user/eve\\x{9}"),
        found.stream().map(AuditRecordInfo::getPrincipal).toList());
    assertTrue(found.getFirst().getSerializedSize() < AuditLines.MAX_BYTES);
    assertTrue(found.getLast().getAction().endsWith("done\\x{d}\\x{1b}[2J\\x{202e}$1"));
  }

  @Test
  void restartContinuesAfterTornLine() throws IOException {
    AuditLog log = open("m1", 4_000);
    append(log, Category.USER, "before");
    log.close();
    Files.writeString(files().getFirst(), "2026-01-01T00:00:00.5Z\tdo", StandardOpenOption.APPEND);

    now = now.plusSeconds(1);
    log = open("m1", 4_000);
    append(log, Category.USER, "after");

    assertEquals(List.of("after", "before"), actions(log.search(ALL).getRecordsList()));
    assertEquals(1, files().size());
  }

  @Test
  void failureToWriteIsReportedAndEnds() throws IOException {
    AuditLog log = open("m1", 4_000);
    Path obstacle = Files.createFile(directory.resolve("m1"));
    append(log, Category.USER, "lost");
    Files.delete(obstacle);
    append(log, Category.USER, "stored");

    SearchAuditReply reply = log.search(ALL);
    assertEquals(List.of("stored"), actions(reply.getRecordsList()));
    assertTrue(reply.getGaps(0).getDescription().contains("failed to store 1 "), reply::toString);
  }

  private AuditLog open(String server, long fileBytes) {
    AuditLog log = new AuditLog(directory.resolve(server), server, () -> now, fileBytes);
    opened.add(log);
    log.open();
    return log;
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("m1"))) {
      return files.toList();
    }
  }

  private static void append(AuditLog log, Category category, String action) {
    log.append(category, record("user/alice", action));
  }

  private static AuditRecordInfo.Builder record(String principal, String action) {
    return AuditRecordInfo.newBuilder()
        .setPrincipal(principal)
        .setAction(action)
        .setOutcome(WireAuditOutcome.AUDIT_OUTCOME_DONE)
        .setResult("done");
  }

  private static List<AuditRecordInfo> readAll(
      SearchAuditRequest request, Function<SearchAuditRequest, SearchAuditReply> search) {
    List<AuditRecordInfo> records = new ArrayList<>();
    long until = 0;
    do {
      SearchAuditReply page = search.apply(request.toBuilder().setUntilMicros(until).build());
      long next = page.getNextMicros();
      assertTrue(
          page.getRecordsList().stream()
              .skip(AuditSearch.PAGE_SIZE)
              .allMatch(it -> it.getTimeMicros() == next));
      assertTrue(until == 0 || next < until, "no progress");
      records.addAll(page.getRecordsList());
      until = next;
    } while (until != 0);
    return records;
  }

  private static List<String> actions(List<AuditRecordInfo> records) {
    return records.stream().map(AuditRecordInfo::getAction).toList();
  }
}
