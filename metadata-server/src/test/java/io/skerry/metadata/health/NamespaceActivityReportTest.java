package io.skerry.metadata.health;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Namespace;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What `health` says of a trash that keeps things for an hour.
class NamespaceActivityReportTest {
  private static final long HOUR = 3_600;

  private final Scene fixture = new Scene();
  private long removedNanos;
  private long number;

  @BeforeEach
  void remove() {
    fixture.done(NamespaceUpdates.trash(ADMIN, "demo", HOUR));
    fixture.file(ALICE, "a", 0644);
    removedNanos = fixture.tick();
    number = fixture.done(new DeleteTree(removedNanos, ALICE, at("a"))).ids().get(1);
  }

  private List<String> saidAfter(long seconds) {
    NamespaceActivityReport work =
        new NamespaceActivityReport(Instant.ofEpochSecond(seconds, removedNanos));
    work.add(fixture.store(), fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow());
    return work.activities();
  }

  @Test
  void aNamespaceIsNamedOnceSomethingIsDue() {
    assertEquals(
        List.of("the trash of 1 namespace holds things whose time is not over"), saidAfter(HOUR));
    assertEquals(
        List.of("/demo lets go of old things in its trash; one was due 90 s ago"),
        saidAfter(HOUR + 90));
  }

  @Test
  void aFullQuotaIsNamedAsLongAsTheTrashCanMakeRoom() {
    fixture.done(NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(0, 1)));
    assertEquals(
        List.of("/demo is short of quota: the oldest things leave its trash before their time"),
        saidAfter(0));

    fixture.done(new EmptyTrash(fixture.tick(), ALICE, NAMESPACE, List.of(number)));
    assertEquals(List.of(), saidAfter(0));
  }
}
