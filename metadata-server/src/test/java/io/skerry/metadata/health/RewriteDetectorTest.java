package io.skerry.metadata.health;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.proto.content.ContentKind.ENCRYPTED;
import static io.skerry.proto.content.ContentKind.PLAIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.content.ContentKind;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.VersionPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RewriteDetectorTest {
  private static final Caller LAPTOP = device(MetadataFixture.ALICE, "alice", "d1");
  private static final int FILES = 40;

  private final MetadataFixture fixture = new MetadataFixture(4_096);
  private final RewriteDetector detector = new RewriteDetector(NAMESPACE);
  private long nowNanos;

  enum Attack {
    OVERWRITE,
    TRUNCATE_AND_WRITE,
    OVERWRITE_AND_RENAME,
    RENAME_AND_OVERWRITE,
    RENAME_OVER,
    COPY_AND_DELETE,
    COPY_TO_RANDOM_NAME
  }

  private static Caller device(Caller caller, String user, String id) {
    var device = new Author.Device(CredentialKind.DEVICE, id, "laptop");
    return caller.withAuthor(new Author(user, Optional.of(device)));
  }

  @BeforeEach
  void fill() {
    Namespace row = namespace().withVersions(new VersionPolicy(100, 0));
    fixture.runOk(state -> {
      state.put(row);
      return Outcome.done();
    });
    fixture.mkdir(LAPTOP, "team", 0770);
    fixture.mkdir(LAPTOP, "team/a", 0777);
    fixture.mkdir(LAPTOP, "team/b", 0777);
    for (int i = 0; i < FILES; i++) {
      write(LAPTOP, path(i), PLAIN);
    }
    // An ordinary edit, which the undo must keep.
    write(LAPTOP, path(0), PLAIN);
  }

  private Namespace namespace() {
    return fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  private static String path(int number) {
    return "team/" + (number % 2 == 0 ? "a/" : "b/") + number + ".txt";
  }

  private void as(Caller caller, Command command) {
    Outcome outcome = fixture.submit(new Submission(caller, Optional.empty(), command));
    assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
  }

  private void write(Caller caller, String path, ContentKind kind) {
    if (!fixture.exists(path)) {
      as(caller, fixture.create(caller, path, 0666, new AllocationRequest(0, 0, 0, List.of(), 0)));
    }
    long session = fixture.openSession(caller);
    ChunkId id = fixture.allocateChunks(caller, session, 1).getFirst();
    NewChunk chunk = MetadataFixture.inline(id, 0, kind == PLAIN ? 100 : 116).withContentKind(kind);
    as(
        caller,
        MetadataFixture.replacing(fixture.commit(caller, session, fixture.stat(path), chunk)));
  }

  private void rename(String from, String to) {
    as(LAPTOP, new Rename(fixture.tick(), LAPTOP, at(from), at(to), Rename.RenameMode.REPLACE));
  }

  private void encrypt(Attack attack, String path) {
    switch (attack) {
      case OVERWRITE -> write(LAPTOP, path, ENCRYPTED);
      case TRUNCATE_AND_WRITE -> {
        as(
            LAPTOP,
            MetadataFixture.replacing(
                fixture.commit(LAPTOP, fixture.openSession(LAPTOP), fixture.stat(path))));
        write(LAPTOP, path, ENCRYPTED);
      }
      case OVERWRITE_AND_RENAME -> {
        write(LAPTOP, path, ENCRYPTED);
        rename(path, path + ".locked");
      }
      case RENAME_AND_OVERWRITE -> {
        rename(path, path + ".locked");
        write(LAPTOP, path + ".locked", ENCRYPTED);
      }
      case RENAME_OVER -> {
        write(LAPTOP, path + ".tmp", ENCRYPTED);
        rename(path + ".tmp", path);
      }
      case COPY_AND_DELETE, COPY_TO_RANDOM_NAME -> {
        String copy =
            attack == Attack.COPY_AND_DELETE ? path + ".locked" : path.replace(".txt", "x");
        write(LAPTOP, copy, ENCRYPTED);
        as(LAPTOP, new Unlink(fixture.tick(), LAPTOP, at(path)));
      }
    }
  }

  private void encrypt(int from, int to) {
    for (int i = from; i < to; i++) {
      encrypt(Attack.OVERWRITE, path(i));
    }
  }

  private List<MassRewrite> alerts(RewriteDetector reader) {
    nowNanos = Math.max(nowNanos, fixture.tick());
    boolean more = true;
    while (more) {
      more = reader.step(fixture.store(), nowNanos);
    }
    return reader.alerts(namespace());
  }

  @ParameterizedTest
  @EnumSource
  void anAttackIsReportedFromItsFirstChangeWhetherReadAtOnceOrLater(Attack attack) {
    Instant since = Instant.EPOCH.plusNanos(fixture.tick());
    encrypt(attack, path(0));
    FeedBatch first =
        fixture.store().scanAll(FeedBatch.after(NAMESPACE, 0)).stream()
            .filter(it -> Instant.EPOCH.plusNanos(it.timeNanos()).isAfter(since))
            .findFirst()
            .orElseThrow();
    for (int i = 1; i < FILES; i++) {
      assertEquals(i < RewriteDetector.MIN_FILES, alerts(detector).isEmpty(), i + " files");
      encrypt(attack, path(i));
    }

    for (RewriteDetector reader : List.of(detector, new RewriteDetector(NAMESPACE))) {
      HealthProblem problem = alerts(reader).getFirst().problem();
      assertEquals(
          "alice, using device d1 (laptop), replaced 40 files with data that looks encrypted",
          problem.description());
      assertEquals(
          "skerry undo /demo/team --device d1 --since "
              + Instant.EPOCH.plusNanos(first.timeNanos()),
          problem.operatorAction().split("run: ", -1)[1]);
    }
  }

  @Test
  void editsNewCiphertextAndChangedCiphertextAreNotReported() {
    for (int i = 0; i < FILES; i++) {
      write(LAPTOP, path(i), PLAIN);
      write(LAPTOP, "team/" + i + ".vault", ENCRYPTED);
      write(LAPTOP, "team/" + i + ".vault", ENCRYPTED);
      write(LAPTOP, path(i) + ".br", ENCRYPTED);
      as(LAPTOP, new Unlink(fixture.tick(), LAPTOP, at(path(i))));
      assertEquals(List.of(), alerts(detector));
    }
  }

  @Test
  void credentialsAndTheUsersOfAMountAreCountedSeparately() {
    Caller guest = device(LAPTOP, "carol", "d1");
    for (int i = 0; i < FILES; i++) {
      write(i < 25 ? guest : LAPTOP, path(i), ENCRYPTED);
    }
    List<MassRewrite> alerts = alerts(detector);
    assertEquals(List.of(25), alerts.stream().map(MassRewrite::files).toList());
    assertTrue(alerts.getFirst().problem().operatorAction().contains("--user carol --device d1"));
  }

  @Test
  void anAlertEndsWhenTheFilesAreRepaired() {
    encrypt(0, FILES);
    assertEquals(1, alerts(detector).size());
    for (int i = 0; i < FILES; i++) {
      write(ADMIN, path(i), PLAIN);
    }
    assertEquals(List.of(), alerts(detector));
    assertEquals(List.of(), alerts(new RewriteDetector(NAMESPACE)));
  }

  @Test
  void anAlertEndsAfterADay() {
    encrypt(0, FILES);
    nowNanos = fixture.tick() + RewriteDetector.RETENTION.minusMinutes(1).toNanos();
    assertEquals(1, alerts(detector).size());
    nowNanos += Duration.ofMinutes(2).toNanos();
    assertEquals(List.of(), alerts(detector));
    assertEquals(List.of(), alerts(new RewriteDetector(NAMESPACE)));
  }

  @Test
  void rewritesThatAreHoursApartDoNotAddUp() {
    encrypt(0, 15);
    assertEquals(List.of(), alerts(detector));
    for (long end = fixture.tick() + Duration.ofMinutes(61).toNanos(); nowNanos < end; ) {
      nowNanos = fixture.tick();
    }
    encrypt(15, 30);
    assertEquals(List.of(), alerts(detector));
    assertEquals(List.of(), alerts(new RewriteDetector(NAMESPACE)));
  }

  @Test
  void onlyThoseWhoSeeTheChangesLearnTheDetails() {
    encrypt(0, FILES);
    MassRewrite alert = alerts(detector).getFirst();
    assertTrue(alert.isVisibleTo(fixture.store(), ADMIN));
    assertTrue(alert.isVisibleTo(fixture.store(), LAPTOP));
    assertFalse(alert.isVisibleTo(fixture.store(), MetadataFixture.BOB));
    assertFalse(alert.anonymousProblem().toString().matches(".*(alice|d1|team).*"));
  }
}
