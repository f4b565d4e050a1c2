package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.sync.internal.engine.SimulatedClient.Crash;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A change takes effect, the process ends before recording it, and the source changes again.
class CrashRecoveryTest extends TwoClientFixture {
  @Test
  void intermediateNameIsNotRevived() throws IOException {
    laptop.disk.rename("f", "second");
    crashAfterChangeTo(laptop.remote);
    laptop.disk.rename("second", "third");
    assertEquals(laptop.disk.contents(), converge());
  }

  @Test
  void swapLeavesNoTemporaryName() throws IOException {
    laptop.disk.rename("f", "t");
    laptop.disk.rename("d/g", "f");
    laptop.disk.rename("t", "d/g");
    crashAfterChangeTo(laptop.remote);
    desktop.sync();
    assertEquals(Map.of("d", "/", "d/g", "old", "f", "child"), converge());
  }

  @Test
  void withdrawnPermissionIsNotRevived() throws IOException {
    laptop.disk.chmod("f", 0666);
    crashAfterChangeTo(laptop.remote);
    laptop.disk.chmod("f", 0644);
    converge();
    assertEquals(0644, cluster.entry("f").attributes().mode());
  }

  @Test
  void largeDownloadIsNotTakenForLocalEdit() throws IOException {
    cluster.write("f", LARGE.substring(0, FileCopier.SMALL_BYTES + 1));
    crashAfterChangeTo(laptop.local);
    cluster.delete("f");
    assertEquals(cluster.contents().keySet(), converge().keySet());
  }

  @Test
  void recoveryWaitsUntilTheTargetIsReadable() throws IOException {
    laptop.disk.write("f", "second");
    crashAfterChangeTo(laptop.remote);
    laptop.disk.write("f", "old");
    cluster.denyAccess("f");
    assertEquals(List.of("ERROR f"), problems(laptop.trySync()));
    cluster.allowAccess();
    assertEquals(INITIAL, converge());
  }

  private void crashAfterChangeTo(MemoryEndpoint target) {
    target.once(
        "applied",
        (call, path) -> {
          throw new Crash();
        });
    assertThrows(Crash.class, laptop::sync);
    laptop.restart(laptop.options);
  }
}
