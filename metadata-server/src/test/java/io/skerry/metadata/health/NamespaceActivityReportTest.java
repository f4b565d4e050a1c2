package io.skerry.metadata.health;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the health activities of a namespace with a trash retention of one hour.
class NamespaceActivityReportTest {
  private static final long HOUR = 3_600;

  private final MetadataFixture fixture = new MetadataFixture();
  private long removedNanos;
  private long trashId;

  @BeforeEach
  void moveFileToTrash() {
    fixture.runOk(NamespaceUpdates.trash(ADMIN, "demo", HOUR));
    fixture.createFile(ALICE, "a", 0644);
    removedNanos = fixture.tick();
    trashId = fixture.runOk(new DeleteTree(removedNanos, ALICE, at("a"))).ids().get(1);
  }

  private List<HealthNotice> activitiesAfter(long seconds) {
    NamespaceActivityReport report =
        new NamespaceActivityReport(Instant.ofEpochSecond(seconds, removedNanos));
    report.add(fixture.store(), fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow());
    return report.activities();
  }

  @Test
  void reportsNamespaceOnceTrashEntryExpires() {
    assertEquals(
        List.of(
            new HealthNotice(
                NoticeCode.TRASH_RETAINED,
                Subject.CLUSTER,
                List.of(Subject.namespace("demo")),
                "unexpired trash entries in 1 namespace")),
        activitiesAfter(HOUR));
    assertEquals(
        List.of(
            new HealthNotice(
                NoticeCode.TRASH_PURGE,
                Subject.namespace("demo"),
                "/demo is purging expired trash entries; the oldest expired 90 s ago")),
        activitiesAfter(HOUR + 90));
  }

  @Test
  void reportsLowQuotaUntilTrashIsEmpty() {
    fixture.runOk(NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(0, 1)));
    assertEquals(
        List.of(NoticeCode.TRASH_EVICTION),
        activitiesAfter(0).stream().map(HealthNotice::code).toList());

    fixture.runOk(new EmptyTrash(fixture.tick(), ALICE, NAMESPACE, List.of(trashId)));
    assertEquals(List.of(), activitiesAfter(0));
  }
}
