package io.skerry.metadata.simulation;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.KEY;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.object.DeleteObject;
import io.skerry.metadata.command.object.ObjectData;
import io.skerry.metadata.command.object.PutObject;
import io.skerry.metadata.command.object.SetVersioning;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.object.ObjectMetadata;
import io.skerry.metadata.query.object.HeadObject;
import io.skerry.metadata.query.object.KeyRange;
import io.skerry.metadata.query.object.ListObjects;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.object.ObjectStatus;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.object.WriteCondition;
import io.skerry.metadata.rules.object.WrittenObject;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/// Sends S3 operations to the bucket `b`. Tests identify each content by its size.
final class ObjectFixture {
  static final FileTarget BUCKET = at("b");

  private final MetadataFixture fixture;
  private final Map<Caller, Long> sessions = new HashMap<>();

  ObjectFixture(MetadataFixture fixture) {
    this.fixture = fixture;
    fixture.mkdir(ALICE, "b", 0777);
  }

  static ObjectTarget key(String key) {
    return new ObjectTarget(BUCKET, key);
  }

  static ObjectAttributes tag(String etag) {
    return ObjectAttributes.ofContent(etag, "", List.of());
  }

  static List<Long> ids(Outcome outcome) {
    return assertInstanceOf(Outcome.Done.class, outcome, outcome::toString).ids();
  }

  static void assertFails(ErrorCode code, Outcome outcome) {
    assertEquals(code, assertInstanceOf(Outcome.Rejected.class, outcome).code(), outcome::toString);
  }

  Outcome run(Caller caller, Command command) {
    return fixture.submit(new Submission(caller, Optional.empty(), command));
  }

  /// Uploads data that consists of this many extents of `size` bytes.
  ObjectData data(Caller caller, int extents, int size) {
    long session = sessions.computeIfAbsent(caller, fixture::openSession);
    List<NewChunk> chunks = new ArrayList<>();
    for (int i = 0; i < extents && size > 0; i++) {
      ChunkId chunk = fixture.allocateChunks(caller, session, 1).getFirst();
      chunks.add(fixture.writtenChunk(session, chunk, (long) i * size, size, 3));
    }
    long key = fixture.allocateFileKeys(caller, session, 1).getFirst();
    return new ObjectData.Uploaded(
        new CreateFile.Content(session, key, chunks, OptionalLong.empty(), /* keepOpen= */ false));
  }

  /// Writes an object with the ETag `e` and its size. A key that ends in `/` has no data.
  Outcome put(Caller caller, String key, int size, WriteCondition condition) {
    Optional<ObjectData> data =
        key.endsWith("/") ? Optional.empty() : Optional.of(data(caller, 1, size));
    var metadata = new ObjectMetadata("h" + size, "");
    return run(
        caller,
        new PutObject(
            fixture.tick(), caller, key(key), data, tag("e" + size), metadata, condition));
  }

  WrittenObject put(String key, int size) {
    return WrittenObject.of(ids(put(ALICE, key, size, WriteCondition.NONE)));
  }

  Outcome delete(Caller caller, String key, String versionId) {
    return run(
        caller,
        new DeleteObject(fixture.tick(), caller, key(key), versionId, "", Optional.of(KEY)));
  }

  void setVersioning(boolean enabled) {
    ids(run(ALICE, new SetVersioning(fixture.tick(), ALICE, BUCKET, enabled)));
  }

  HeadObject.Result head(Caller caller, String key, String versionId) throws RejectedException {
    return new HeadObject(caller, key(key), versionId).execute(fixture.store());
  }

  /// Lists all current keys and common prefixes, in pages of `limit`.
  List<String> keys(Caller caller, String prefix, String delimiter, int limit)
      throws RejectedException {
    List<String> all = new ArrayList<>();
    byte[] start = new byte[0];
    while (true) {
      var range = KeyRange.of(prefix, delimiter, start, limit);
      KeyRange.Page<ObjectStatus> page =
          new ListObjects(caller, BUCKET, range, false, "").execute(fixture.store());
      List<String> keys = page.entries().stream().map(ObjectStatus::key).toList();
      assertEquals(sorted(keys), keys);
      List<String> merged = sorted(Stream.concat(keys.stream(), page.prefixes().stream()).toList());
      all.addAll(merged);
      if (!page.next().isEmpty()) {
        start = page.nextBytes();
      } else if (merged.size() < limit) {
        return all;
      } else {
        byte[] last = merged.getLast().getBytes(StandardCharsets.UTF_8);
        start = Arrays.copyOf(last, last.length + 1);
        start[last.length] = (byte) (page.prefixes().contains(merged.getLast()) ? 0xff : 1);
      }
    }
  }

  static List<String> sorted(Collection<String> keys) {
    return keys.stream()
        .sorted(
            Comparator.comparing(
                it -> it.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned))
        .toList();
  }

  /// Lists all versions and delete markers, in pages of `limit`.
  List<ObjectStatus> versions(Caller caller, int limit) throws RejectedException {
    List<ObjectStatus> all = new ArrayList<>();
    while (true) {
      byte[] start = (all.isEmpty() ? "" : all.getLast().key()).getBytes(StandardCharsets.UTF_8);
      String after = all.isEmpty() ? "" : all.getLast().versionId();
      List<ObjectStatus> page =
          new ListObjects(caller, BUCKET, KeyRange.of("", "", start, limit), true, after)
              .execute(fixture.store())
              .entries();
      all.addAll(page);
      assertTrue(all.size() < 10_000, "the listing repeats itself");
      if (page.size() < limit) {
        return all;
      }
    }
  }

  void check() {
    StateCheck.check(fixture.store(), NAMESPACE, Set.of());
  }
}
