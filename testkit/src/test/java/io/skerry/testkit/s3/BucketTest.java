package io.skerry.testkit.s3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.DataRun;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.ContentTag;
import io.skerry.client.s3.ObjectHead;
import io.skerry.client.s3.ObjectMetadata;
import io.skerry.client.s3.ObjectStatus;
import io.skerry.client.s3.ObjectWriter;
import io.skerry.client.s3.OpenObject;
import io.skerry.client.s3.Part;
import io.skerry.client.s3.Upload;
import io.skerry.client.s3.WriteCondition;
import io.skerry.client.spi.Scopes;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.TokenScope;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

/// Tests the data paths of the calls on which the S3 gateway builds.
@ExtendWith(SharedCluster.class)
class BucketTest {
  private static Bucket create(Skerry client, String path) throws IOException {
    client.files().createDirectory(path, 0755);
    return client.files().extension(Bucket.Source.class).at(path);
  }

  private static ObjectStatus put(
      Bucket bucket, String key, byte[] content, WriteCondition condition) throws IOException {
    try (ObjectWriter writer = bucket.write(key, -1)) {
      writer.write(content, 0, content.length / 2);
      writer.write(content, content.length / 2, content.length - content.length / 2);
      return writer.publish(
          new ContentTag("e" + content.length, "c"), new ObjectMetadata("h", ""), condition);
    }
  }

  private static byte[] read(Bucket bucket, String key, String version) throws IOException {
    try (OpenObject object = bucket.open(key, version)) {
      return object.content().orElseThrow().stream().readAllBytes();
    }
  }

  private static void assertFails(ErrorCode code, Executable call) {
    assertEquals(code, assertThrows(SkerryException.class, call).errorCode());
  }

  @Test
  void objectsOfEverySizeAreFiles(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      Bucket bucket = create(alice, "/demo/bucket-sizes");
      for (int size : new int[] {0, 100, 100_000, 300_000, 7}) {
        byte[] content = Contents.of(size, size);
        ObjectStatus written = put(bucket, "a/b/c", content, WriteCondition.NONE);
        assertEquals(
            new ObjectHead(written, new ObjectMetadata("h", ""), List.of(), List.of(), false),
            bucket.head("a/b/c", ""));
        assertArrayEquals(content, read(bucket, "a/b/c", ""));
        assertArrayEquals(content, Contents.read(alice.files(), "/demo/bucket-sizes/a/b/c"));
        assertFails(
            ErrorCode.VERSION_CONFLICT,
            () -> put(bucket, "a/b/c", content, new WriteCondition("", "*")));
        assertFails(
            ErrorCode.NOT_A_DIRECTORY, () -> put(bucket, "a/b/c/d", content, WriteCondition.NONE));
        assertFails(
            ErrorCode.INVALID_ARGUMENT, () -> put(bucket, "a/../c", content, WriteCondition.NONE));
      }
      bucket.delete("a/b/c", "", Optional.empty());
      assertFails(ErrorCode.NOT_FOUND, () -> alice.files().stat("/demo/bucket-sizes/a"));

      put(bucket, "scope/f", new byte[0], WriteCondition.NONE);
      TokenScope scope = Scopes.of(alice.files(), "/demo/bucket-sizes/scope", false);
      bucket.delete("scope/f", "", Optional.empty());
      assertEquals(scope.directory(), alice.files().stat("/demo/bucket-sizes/scope").inode());
      assertFails(
          ErrorCode.STALE,
          () ->
              alice
                  .files()
                  .extension(Bucket.Source.class)
                  .at("/demo/bucket-missing")
                  .head("a", ""));
    }
  }

  @Test
  void partsAreCopiedAndJoinedWithoutCopyingWholeChunks(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      Bucket bucket = create(alice, "/demo/bucket-parts");
      byte[] content = Contents.of(1, 900_000);
      Upload upload = bucket.createUpload("d/joined", ObjectMetadata.NONE, "");
      List<Part> parts = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        try (ObjectWriter writer = bucket.write(upload.key(), 300_000)) {
          writer.write(content, i * 300_000, 300_000);
          parts.add(writer.publishPart(upload.id(), i + 1, ContentTag.NONE));
        }
      }
      assertEquals(parts, bucket.listParts(upload.key(), upload.id(), 0, 10).parts());
      assertEquals(List.of(upload), bucket.listUploads("d/", "", "", "", 10).entries());
      bucket.completeUpload(
          upload.key(), upload.id(), parts, new ContentTag("e-3", ""), WriteCondition.NONE);
      try (OpenObject source = bucket.open("d/joined", "");
          ObjectWriter writer = bucket.write("copy", -1)) {
        assertEquals(List.of(300_000L, 300_000L, 300_000L), source.head().partSizes());
        writer.copy(source, 5, 800_000);
        writer.publish(ContentTag.NONE, ObjectMetadata.NONE, WriteCondition.NONE);
        assertArrayEquals(Arrays.copyOfRange(content, 5, 800_005), read(bucket, "copy", ""));
        try (OpenObject copy = bucket.open("copy", "")) {
          List<DataRun> shared = new ArrayList<>(source.content().orElseThrow().runs());
          Set<Optional<ChunkId>> used =
              copy.content().orElseThrow().runs().stream()
                  .map(DataRun::chunk)
                  .collect(Collectors.toSet());
          assertEquals(
              List.of(false, true, false),
              shared.stream().map(it -> used.contains(it.chunk())).toList());
        }
      }
    }
  }

  @Test
  void versionsOfAllClientsCanBeReadAndCopied(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      Bucket bucket = create(alice, "/demo/bucket-versions");
      bucket.setVersioning(true);
      String first = put(bucket, "k", Contents.of(1, 50_000), WriteCondition.NONE).versionId();
      alice.files().delete("/demo/bucket-versions/k");
      assertTrue(bucket.head("k", "").status().deleteMarker());
      try (OpenObject old = bucket.open("k", first);
          ObjectWriter writer = bucket.write("k", -1)) {
        writer.copy(old, 0, 50_000);
        writer.publish(ContentTag.NONE, ObjectMetadata.NONE, WriteCondition.NONE);
      }
      Bucket.Page<ObjectStatus> page = bucket.listVersions("", "", "", "", 1);
      assertTrue(page.truncated());
      String second = page.entries().get(0).versionId();
      assertEquals(
          List.of(first),
          bucket.listVersions("", "", "k", second, 1).entries().stream()
              .map(ObjectStatus::versionId)
              .toList());
      bucket.delete("k", second, Optional.empty());
      assertEquals(first, bucket.head("k", "").status().versionId());
      assertArrayEquals(
          Contents.of(1, 50_000), Contents.read(alice.files(), "/demo/bucket-versions/k"));
    }
  }
}
