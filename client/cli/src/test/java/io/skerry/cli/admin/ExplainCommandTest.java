package io.skerry.cli.admin;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.admin.HealthReport;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ExplainCommandTest {
  /// Placement group 9 has the member s1.
  private static boolean shown(String node, String groups) {
    HealthReport.Problem problem =
        new HealthReport.Problem("storage node " + node, "differs: " + groups, "", "");
    return ExplainCommand.mayAffect(problem, 9, Set.of("s1"));
  }

  @Test
  void aGroupMayBeAmongThoseThatHealthLeavesOut() {
    assertTrue(shown("s1", "pg/1, pg/9"));
    assertTrue(shown("s1", "pg/1, pg/2, ..."));
    assertFalse(shown("s1", "pg/1, pg/90"));
    assertFalse(shown("s2", "pg/1, pg/2, ..."));
  }
}
