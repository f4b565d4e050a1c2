package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.plan.ConflictName;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// Two clients and a cluster that agree on [#INITIAL].
abstract class TwoClientFixture {
  static final Map<String, String> INITIAL = Map.of("d", "/", "d/g", "child", "f", "old");
  static final String LARGE = SimulatedUser.filler(7, 6 << 20);

  final MemoryTree cluster = MemoryTree.cluster();
  SimulatedClient laptop;
  SimulatedClient desktop;

  @BeforeEach
  void connect() throws IOException {
    laptop = new SimulatedClient("laptop", MemoryTree.disk(), cluster);
    desktop = new SimulatedClient("desktop", MemoryTree.disk(), cluster);
    laptop.disk.write("d/g", "child");
    laptop.disk.write("f", "old");
    converge();
  }

  @AfterEach
  void close() throws IOException {
    laptop.close();
    desktop.close();
  }

  /// Synchronizes the laptop first, and returns the contents on which all three trees agree.
  Map<String, String> converge() throws IOException {
    laptop.sync();
    desktop.sync();
    laptop.sync();
    assertEquals(cluster.contents(), laptop.disk.contents());
    assertEquals(cluster.contents(), desktop.disk.contents());
    return cluster.contents();
  }

  /// Returns the contents of the conflict copies of a path in the cluster.
  List<String> copiesOf(String path) {
    return cluster.contents().entrySet().stream()
        .filter(entry -> ConflictName.original(entry.getKey()).filter(path::equals).isPresent())
        .map(Map.Entry::getValue)
        .toList();
  }

  /// Returns each problem as `KIND path`.
  static List<String> problems(SyncReport report) {
    return report.problems().stream().map(p -> p.kind() + " " + p.path()).sorted().toList();
  }
}
