package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.MemoryEndpoint.Interceptor;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeltaTransferTest extends TwoClientFixture {
  @Test
  void insertionTransfersOnlyNearbyPieces() throws IOException {
    laptop.disk.write("f", LARGE);
    assertEquals(2L * LARGE.length(), trafficToConverge());
    for (SimulatedClient editor : List.of(laptop, desktop, laptop)) {
      String edited = new StringBuilder(cluster.read("f")).insert(3_000_000, "insert").toString();
      editor.disk.write("f", edited);
      long traffic = trafficToConverge();
      assertTrue(traffic < 1 << 20, traffic + " bytes");
      assertEquals(edited, cluster.read("f"));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {100_000, 2_000_000})
  void duplicatesAndAttributesTransferNothing(int size) throws IOException {
    laptop.disk.write("f", LARGE.substring(0, size));
    converge();
    laptop.disk.write("copy", cluster.read("f"));
    assertEquals(0, trafficToConverge());
    laptop.disk.chmod("f", 0700);
    laptop.disk.write("copy", cluster.read("f"));
    assertEquals(0, trafficToConverge());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "f>h",
        "d>e",
        "f>d/f",
        "d>e e/g>e/h",
        "d/g>g d>e",
        "f>h d/g>f",
        "f>d/g",
        "f>t d/g>f t>d/g",
        "d>new/deep/d",
        "f>t other>f d/g>other t>d/g",
        "d>t t>d/inner"
      })
  void renamesTransferNothing(String renames) throws IOException {
    laptop.disk.write("f", SimulatedUser.filler(1, 200_000));
    laptop.disk.write("d/g", SimulatedUser.filler(2, 200_000));
    laptop.disk.write("other", "stays");
    converge();
    for (String rename : renames.split(" ", -1)) {
      String[] paths = rename.split(">", -1);
      laptop.disk.makeDirectories(TreePath.parent(paths[1]));
      laptop.disk.rename(paths[0], paths[1]);
    }
    Map<String, String> expected = laptop.disk.contents();
    assertEquals(0, trafficToConverge());
    assertEquals(expected, cluster.contents());
  }

  @Test
  void fileThatChangesWhileItIsReadIsNotCommitted() throws IOException {
    String other = SimulatedUser.filler(8, LARGE.length());
    laptop.disk.write("f", LARGE);
    laptop.remote.once("create", (call, path) -> laptop.disk.write("f", other));
    laptop.local.interceptor =
        (call, path) -> assertTrue(List.of("old", other).contains(cluster.read("f")));
    assertEquals(other, converge().get("f"));
    laptop.local.interceptor = Interceptor.NONE;
    laptop.disk.write("f", LARGE);
    assertTrue(LARGE.equals(converge().get("f")), "staged bytes of another version were resumed");
  }

  @Test
  void newFileIsReadOnceAndSentWhileItIsHashed() throws IOException {
    laptop.disk.write("new", LARGE);
    laptop.local.traffic = 0;
    laptop.remote.once("append", (call, path) -> assertTrue(laptop.local.traffic <= 1 << 20));
    laptop.sync();
    assertEquals(LARGE.length(), laptop.local.traffic);
    assertTrue(LARGE.equals(converge().get("new")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void interruptedUploadIsResumed(boolean hashedFirst) throws IOException {
    laptop.disk.write("new", LARGE);
    laptop.remote.traffic = 0;
    laptop.remote.interceptor =
        (call, path) -> {
          if (laptop.remote.traffic > 2 << 20) {
            throw new SimulatedClient.Crash();
          }
        };
    assertThrows(SimulatedClient.Crash.class, laptop::sync);
    laptop.remote.interceptor = Interceptor.NONE;
    laptop.restart(laptop.options);
    if (hashedFirst) {
      laptop.disk.write("a", "\0".repeat(LARGE.length()));
    }
    laptop.sync();
    assertEquals(LARGE.length(), laptop.remote.traffic);
    assertTrue(LARGE.equals(converge().get("new")));
    laptop.disk.write("copy", LARGE);
    assertEquals(0, trafficToConverge(), "the base lacks the pieces from before the interruption");
  }

  @Test
  void uploadOfANewFileStopsWhenItChanges() throws IOException {
    String other = SimulatedUser.filler(8, LARGE.length());
    laptop.disk.write("new", LARGE);
    laptop.remote.traffic = 0;
    laptop.remote.once("append", (call, path) -> laptop.disk.write("new", other));
    laptop.sync();
    assertTrue(laptop.remote.traffic <= LARGE.length() + (1 << 20));
    assertTrue(other.equals(converge().get("new")));
  }

  @Test
  void zerosAreNotTransferred() throws IOException {
    laptop.disk.write("f", "\0".repeat(2 << 20) + "end");
    laptop.disk.write("new", "\0".repeat(3 << 20) + "end");
    assertEquals(12, trafficToConverge());
  }

  private long trafficToConverge() throws IOException {
    laptop.remote.traffic = 0;
    desktop.remote.traffic = 0;
    converge();
    return laptop.remote.traffic + desktop.remote.traffic;
  }
}
