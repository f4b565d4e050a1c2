package io.skerry.csi;

import static io.skerry.csi.TestCalls.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status.Code;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class VolumeIdTest {
  @Test
  void plainNameIsKeptAndPodsSeeOnlyItsDataDirectory() {
    VolumeId id = VolumeId.named("k8s", VolumeId.VOLUMES, "pvc-1");
    assertEquals("k8s/volumes/pvc-1", id.text());
    assertEquals("/k8s/volumes/pvc-1/data", VolumeId.mountedPath(id.text()));
  }

  @Test
  void everyNameHasItsOwnIdThatParses() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    for (int i = 0; i < 500; i++) {
      String alphabet = i % 2 == 0 ? "aZ0_-" : "aZ0_-./ @\né";
      StringBuilder name = new StringBuilder();
      random
          .ints(1L + random.nextInt(60), 0, alphabet.length())
          .forEach(it -> name.append(alphabet.charAt(it)));
      VolumeId id = VolumeId.named("k8s", VolumeId.VOLUMES, name.toString());
      String context = "seed " + seed + ": " + name;
      assertEquals(Optional.of(id), VolumeId.parse(id.text(), VolumeId.VOLUMES), context);
      // A name that looks like a hash must not select the volume of the hashed name.
      assertEquals(
          id.name().contentEquals(name),
          id.equals(VolumeId.named("k8s", VolumeId.VOLUMES, id.name())),
          context);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "k8s/snapshots/a",
        "k8s/volumes/..",
        "../volumes/a",
        "k8s/volumes/a/data",
        "k8s/volumes/",
        "a"
      })
  void malformedIdIsNotFound(String text) {
    assertFails(Code.NOT_FOUND, text, () -> VolumeId.require(text, VolumeId.VOLUMES));
  }

  @Test
  void staticVolumeCanOnlyBeMounted() {
    assertEquals("/team/models", VolumeId.mountedPath("/team/models"));
    assertFails(
        Code.INVALID_ARGUMENT,
        "static",
        () -> VolumeId.require("/k8s/volumes/a", VolumeId.VOLUMES));
  }

  @ParameterizedTest
  @CsvSource({
    "a@20200101T000000.000Z, true",
    "a@20200101T000000.001Z, false",
    "foreign, false",
    "a@2019, false"
  })
  void deletedVolumeExpiresAfterAWeek(String name, boolean expired) {
    assertEquals(
        expired, DeletedVolumes.isExpired(name, Instant.parse("2020-01-08T00:00:00.001Z")));
  }
}
