package io.skerry.cli.admin;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ExplainCommandTest {
  /// Returns whether a problem on `node` is shown for placement group 9, whose only member is s1.
  private static boolean isShown(String node, String groups) {
    HealthProblem problem =
        new HealthProblem(
            ProblemCode.REPLICAS_INCONSISTENT,
            Subject.storageNode(node),
            "differs: " + groups,
            "",
            "");
    return ExplainCommand.mayAffect(problem, 9, Set.of("s1"));
  }

  @Test
  void problemIsShownIfPlacementGroupIsListedOrMayBeTruncated() {
    assertTrue(isShown("s1", "pg/1, pg/9"));
    assertTrue(isShown("s1", "pg/1, pg/2, ..."));
    assertFalse(isShown("s1", "pg/1, pg/90"));
    assertFalse(isShown("s2", "pg/1, pg/2, ..."));
  }
}
