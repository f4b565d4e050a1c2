package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.model.Node;
import io.skerry.proto.types.Role;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NodeProbesTest {
  private long seconds;
  private final NodeProbes probes = new NodeProbes(() -> TimeUnit.SECONDS.toNanos(seconds));
  private final List<Node> nodes = Arrays.asList(node(0, true), node(1, true), node(2, true));
  private int made;

  private static Node node(int id, boolean up) {
    return new Node(
        id,
        "s" + id,
        Role.STORAGE,
        new Node.Location("a", "r"),
        "h:" + id,
        up,
        new Node.Space(0, 0));
  }

  /// Everything that is said while all nodes report for so long.
  private List<String> during(int duration, BiPredicate<Integer, Integer> reaches) {
    Set<String> said = new TreeSet<>();
    for (int i = 0; i < duration; i++) {
      seconds++;
      for (Node from : nodes) {
        probes
            .next(from.name(), nodes)
            .ifPresent(
                to -> {
                  made++;
                  probes.recordResult(from.name(), to.id(), reaches.test(from.id(), to.id()));
                });
        probes.problem(from).ifPresent(it -> said.add(it.description()));
      }
    }
    return List.copyOf(said);
  }

  @Test
  void aNodeThatIsReachedIsProbedRarely() {
    assertEquals(List.of(), during(600, (from, to) -> true));
    assertEquals(6, made);
  }

  @Test
  void oneThatNobodyReachesIsNamedUntilSomebodyDoes() {
    assertEquals(
        List.of("it reports, but s0, s2 cannot connect to it at h:1"),
        during(30, (from, to) -> to != 1));
    during(10, (from, to) -> true);
    assertEquals(List.of(), during(1, (from, to) -> true));
  }

  @Test
  void whatWasMissedBeforeItWentDownIsForgotten() {
    during(30, (from, to) -> to != 1);
    nodes.set(1, node(1, false));
    assertEquals(List.of(), during(60, (from, to) -> to != 1));
  }

  @Test
  void oneThatReachesNobodyOrLiesBlamesNobody() {
    assertEquals(List.of(), during(900, (from, to) -> from != 0));
    IntStream.range(0, 9).forEach(i -> probes.recordResult("s2", 1, false));
    assertEquals(List.of(), during(1, (from, to) -> true));
  }
}
