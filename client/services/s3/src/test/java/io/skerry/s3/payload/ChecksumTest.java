package io.skerry.s3.payload;

import static io.skerry.s3.auth.SdkSigner.SEED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class ChecksumTest {
  private static Checksum of(ChecksumAlgorithm algorithm, byte[] bytes, int from, int to) {
    ChecksumAlgorithm.Hasher hasher = algorithm.newHasher();
    hasher.update(bytes, from, to - from);
    return hasher.finish();
  }

  /// The check values of the CRC catalogue.
  @ParameterizedTest
  @CsvSource({"CRC32, cbf43926", "CRC32C, e3069283", "CRC64NVME, ae8b14860a799888"})
  void crcsHaveTheirCheckValues(ChecksumAlgorithm algorithm, String expected) {
    assertEquals(
        expected,
        HexFormat.of().formatHex(of(algorithm, "123456789".getBytes(UTF_8), 0, 9).digest()));
  }

  @ParameterizedTest
  @EnumSource(names = {"CRC32", "CRC32C", "CRC64NVME"})
  void crcsOfPartsCombine(ChecksumAlgorithm algorithm) {
    Random random = new Random(SEED);
    for (int i = 0; i < 200; i++) {
      byte[] bytes = new byte[random.nextInt(1 << random.nextInt(17))];
      random.nextBytes(bytes);
      int split = random.nextInt(bytes.length + 1);
      assertEquals(
          of(algorithm, bytes, 0, bytes.length),
          algorithm.concatenate(
              of(algorithm, bytes, 0, split),
              of(algorithm, bytes, split, bytes.length),
              bytes.length - split),
          "seed " + SEED);
    }
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheStoredFormIsParsed(ChecksumAlgorithm algorithm) {
    Checksum part = of(algorithm, new byte[1], 0, 1);
    Checksum composite = Checksum.composite(algorithm, List.of(part, part));
    assertEquals(Optional.of(part), Checksum.ofStored(part.stored()));
    assertEquals(Optional.of(composite), Checksum.ofStored(composite.stored()));
    assertEquals(Optional.empty(), Checksum.ofStored(part.stored() + "\r\nSet-Cookie: a"));
  }
}
