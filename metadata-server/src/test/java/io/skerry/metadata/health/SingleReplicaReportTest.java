package io.skerry.metadata.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.proto.health.HealthNotice;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SingleReplicaReportTest {
  @Test
  void eachCauseHasOneWarningThatListsAllItsNamespaces() {
    List<Namespace> namespaces =
        Stream.concat(
                IntStream.rangeClosed(1, 7).mapToObj(id -> namespace(id, 1, 1)),
                Stream.of(namespace(8, 2, 1), namespace(9, 3, 2)))
            .toList();

    List<HealthNotice> warnings = new SingleReplicaReport(namespaces).warnings();

    assertEquals(
        List.of(
            "namespaces n1, n2, n3, n4, n5 and 2 more have one replica; add nodes, then run:"
                + " skerry namespace set NAME replicas=3",
            "namespace n8 acknowledges writes after one replica"),
        warnings.stream().map(HealthNotice::description).toList());
    assertEquals(7, warnings.getFirst().affected().size());
  }

  private static Namespace namespace(int id, int replicas, int minReplicas) {
    var policy = new Namespace.Policy(replicas, minReplicas, 65_536, 16 << 20);
    return new Namespace(id, "n" + id, 0, 0, 0755, 1, policy, new byte[40], 1);
  }
}
