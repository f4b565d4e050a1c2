package io.skerry.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BallastTest {
  private static final long MIB = 1L << 20;

  @TempDir private Path dir;

  @Test
  void sizeTracksReserve() throws IOException {
    Ballast ballast = new Ballast(dir);
    for (long reserveMib : new long[] {8, 4, 16}) {
      ballast.fill(100 * MIB, reserveMib * MIB);
      assertEquals(reserveMib / 2 * MIB, ballast.sizeBytes());
    }
  }
}
