package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.TrashScene;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.rules.permission.Mode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// For whom the trash makes room, and what wrong clocks do to it.
class TrashExpiryTest {
  private static final long HOUR = 3_600_000_000_000L;
  private static final long YEAR = 365 * 24 * HOUR;

  private final Scene fixture = new Scene();
  private final TrashScene trash = new TrashScene(fixture);

  @BeforeEach
  void keepForAnHour() {
    trash.keep(3_600);
    fixture.file(ALICE, "a", 0644);
  }

  private long wanted() {
    return fixture
        .store()
        .get(Counter.key(Counter.Kind.INODES_SHORTFALL, NAMESPACE))
        .map(Counter::value)
        .orElse(0L);
  }

  private void refuse(String directory) {
    MakeDirectory more = new MakeDirectory(fixture.tick(), ALICE, at(directory), Mode.of(0755));
    fixture.submit(
        new Submission(ALICE, Optional.of(new RequestKey(fixture.session(ALICE), 1, 1)), more));
    assertFalse(fixture.exists(directory));
  }

  @Test
  void whomADirectoryRefusesCostsNobodyHisTrash() {
    fixture.directory(ALICE, "q", 0755);
    fixture.done(new SetDirectoryQuota(ADMIN, at("q"), new Namespace.Quota(0, 1)));
    fixture.done(NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(0, 3)));
    trash.remove(ALICE, "a");
    refuse("q/d");
    assertEquals(0, wanted());
  }

  @Test
  void expiryByAgeDoesNotForgetWhoWantsRoom() {
    fixture.done(NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(0, 2)));
    trash.remove(ALICE, "a");
    refuse("d");
    fixture.done(new ExpireTrash(fixture.tick(), NAMESPACE, 1, 500));
    assertEquals(1, wanted());
  }

  @Test
  void whatAClockDatedFarAheadGoesWithWhatWasRemovedAfterIt() {
    long now = fixture.tick();
    for (int i = 0; i < 600; i++) {
      removeAt(now + YEAR, "ahead" + i);
    }
    removeAt(now, "next");
    for (int i = 0; i < 700; i++) {
      removeAt(now + HOUR / 2, "young" + i);
    }
    removeAt(now + YEAR, "again");

    assertEquals(1_302, leftAt(now + HOUR).size(), "nothing is known to be old enough");
    List<String> left = leftAt(now + HOUR + 1);
    assertEquals(701, left.size());
    assertEquals("/young0", left.getLast());
    assertEquals(List.of("/again"), leftAt(now + 2 * HOUR));
  }

  @Test
  void aClockThatIsFarBehindEndsNothing() {
    long now = fixture.tick();
    removeAt(now, "right");
    removeAt(now - YEAR, "behind");

    assertEquals(List.of("/behind", "/right"), leftAt(now - YEAR + HOUR / 2));
    assertEquals(List.of("/behind", "/right"), leftAt(now + HOUR / 2));
  }

  private void removeAt(long nanos, String name) {
    fixture.file(ALICE, name, 0644);
    fixture.done(new DeleteTree(nanos, ALICE, at(name)));
  }

  /// Newest first, when all steps are done that are due.
  private List<String> leftAt(long nanos) {
    Namespace namespace = fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow();
    for (int step = 0; step < 3; step++) {
      ExpireTrash.nextStep(fixture.store(), namespace, nanos).ifPresent(fixture::done);
    }
    return trash.listed(ADMIN, "");
  }
}
