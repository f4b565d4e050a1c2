package io.skerry.metadata.simulation;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.simulation.ObjectFixture.BUCKET;
import static io.skerry.metadata.simulation.ObjectFixture.assertFails;
import static io.skerry.metadata.simulation.ObjectFixture.ids;
import static io.skerry.metadata.simulation.ObjectFixture.key;
import static io.skerry.metadata.simulation.ObjectFixture.tag;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.deletion.PurgeCheck;
import io.skerry.metadata.command.gc.ExpireUpload;
import io.skerry.metadata.command.object.AbortUpload;
import io.skerry.metadata.command.object.CompleteUpload;
import io.skerry.metadata.command.object.CreateUpload;
import io.skerry.metadata.command.object.ObjectData;
import io.skerry.metadata.command.object.PutPart;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.ObjectMetadata;
import io.skerry.metadata.query.object.HeadObject;
import io.skerry.metadata.query.object.KeyRange;
import io.skerry.metadata.query.object.ListUploads;
import io.skerry.metadata.rules.object.WriteCondition;
import io.skerry.metadata.rules.object.WrittenObject;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the lifetime of multipart uploads and checks the state invariants.
class MultipartUploadsTest {
  private static final int PART_BYTES = 5 << 20;

  private final MetadataFixture fixture = new MetadataFixture();
  private final VersionFixture files = new VersionFixture(fixture);
  private final ObjectFixture objects = new ObjectFixture(fixture);
  private final SortedMap<Integer, String> parts = new TreeMap<>();
  private final long upload =
      ids(objects.run(
              ALICE,
              new CreateUpload(
                  fixture.tick(), ALICE, key("d/k"), new ObjectMetadata("h", "t"), "")))
          .getFirst();

  @AfterEach
  void checkInvariants() {
    objects.check();
  }

  private Outcome putPart(Caller caller, int number, int extents, int size) {
    ObjectData data = objects.data(caller, extents, size);
    parts.put(number, "p" + size);
    return objects.run(
        caller,
        new PutPart(fixture.tick(), caller, key("d/k"), upload, number, data, tag("p" + size)));
  }

  private Outcome complete(String etag, WriteCondition condition) {
    return objects.run(
        ALICE,
        new CompleteUpload(fixture.tick(), ALICE, key("d/k"), upload, parts, tag(etag), condition));
  }

  private Outcome abort(Caller caller) {
    return objects.run(caller, new AbortUpload(fixture.tick(), caller, key("d/k"), upload));
  }

  private void expire(Duration after) {
    for (MultipartUpload row : fixture.store().all(MultipartUpload.class)) {
      fixture.runOk(
          new ExpireUpload(fixture.tick() + after.toNanos(), /* trusted= */ true, row.key()));
    }
  }

  private long usedBytes() {
    return fixture.store().counter(Counter.Kind.BYTES_LIVE, NAMESPACE);
  }

  @Test
  void completionIsAtomicRepeatableAndChargedOnce() throws RejectedException {
    files.set(NamespaceSettings.of(NamespaceSetting.QUOTA_BYTES, 60L));
    List.of(1, 2, 3, 4).forEach(number -> ids(putPart(ALICE, number, 1, 10)));
    ids(putPart(ALICE, 4, 1, 30));
    assertFails(ErrorCode.QUOTA_EXCEEDED, putPart(ALICE, 5, 1, 1));
    assertFails(ErrorCode.INVALID_ARGUMENT, complete("e", WriteCondition.NONE));
    parts.keySet().removeAll(List.of(2, 5));
    assertFails(ErrorCode.VERSION_CONFLICT, complete("e", new WriteCondition("*", "")));
    assertFalse(fixture.exists("b/d"));

    Outcome completed = complete("e", new WriteCondition("", "*"));

    HeadObject.Result head = objects.head(ALICE, "d/k", "");
    assertEquals(new ObjectMetadata("h", "t"), head.metadata());
    assertEquals(
        List.of(new ObjectAttributes.PartRun(10, 2, ""), new ObjectAttributes.PartRun(30, 1, "")),
        head.file().orElseThrow().object().parts());
    assertEquals(50, usedBytes());
    assertEquals(completed, complete("e", new WriteCondition("", "*")));
    assertFails(ErrorCode.NOT_FOUND, complete("other", WriteCondition.NONE));
    assertFails(ErrorCode.NOT_FOUND, abort(ALICE));
    expire(Duration.ofDays(2));
    assertFails(ErrorCode.NOT_FOUND, complete("e", WriteCondition.NONE));
    assertEquals(50, usedBytes());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeUploadIsJoinedInStepsAndCanBeAbortedBetweenThem(boolean aborted) {
    for (int number = 1; number <= 6; number++) {
      ids(putPart(ALICE, number, 1_000, PART_BYTES));
    }
    var content = ObjectAttributes.ofContent("e", "sum", List.of());
    var first =
        new CompleteUpload(
            fixture.tick(), ALICE, key("d/k"), upload, parts, content, WriteCondition.NONE);
    assertEquals(List.of(), ids(objects.run(ALICE, first)));
    assertFalse(fixture.exists("b/d"));
    assertFails(
        ErrorCode.NOT_FOUND,
        objects.run(
            ALICE,
            new PutPart(
                fixture.tick(), ALICE, key("d/k"), upload, 7, objects.data(ALICE, 0, 0), tag(""))));
    objects.check();

    if (aborted) {
      ids(abort(ALICE));
      assertFails(ErrorCode.NOT_FOUND, complete("e", WriteCondition.NONE));
      expire(Duration.ZERO);
      files.settle();
    } else {
      assertEquals(
          6_000L * PART_BYTES, WrittenObject.of(ids(complete("e", WriteCondition.NONE))).size());
      assertEquals(0, fixture.stat("b/d/k").extras().holeBytes());
      assertEquals("sum", fixture.stat("b/d/k").object().checksum());
    }
    assertEquals(aborted ? 0 : 6_000L * PART_BYTES, usedBytes());
  }

  @Test
  void anUploadBelongsToItsUserAndExpiresWhenIdle() throws RejectedException {
    ids(putPart(ALICE, 1, 1, 10));
    assertFails(ErrorCode.NOT_FOUND, putPart(BOB, 2, 1, 10));
    assertFails(ErrorCode.NOT_FOUND, abort(BOB));
    var all = KeyRange.of("", "", new byte[0], 10);
    assertEquals(
        List.of(), new ListUploads(BOB, BUCKET, all, 0).execute(fixture.store()).entries());
    assertEquals(
        List.of("d/"),
        new ListUploads(ALICE, BUCKET, KeyRange.of("", "/", new byte[0], 10), 0)
            .execute(fixture.store())
            .prefixes());
    new PurgeCheck(fixture.store(), 1).run();

    expire(Duration.ofDays(6));
    assertEquals(10, usedBytes());
    expire(Duration.ofDays(8));
    assertEquals(0, usedBytes());
    assertEquals(
        List.of(), new ListUploads(ALICE, BUCKET, all, 0).execute(fixture.store()).entries());
  }
}
