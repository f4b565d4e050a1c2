package io.skerry.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.admin.Diagnosis;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExplainCommandTest {
  @Test
  void acceptsEverySubjectAsHealthPrintsIt() {
    for (Subject subject :
        List.of(
            Subject.storageNode("s1"),
            Subject.metadataServer("m1"),
            Subject.server(Role.WORKER, "w1"),
            Subject.namespace("demo"),
            Subject.store("cold"),
            Subject.metadataGroup(2),
            Subject.placementGroup(7),
            Subject.job(Job.ANTI_ENTROPY),
            Subject.of(Subject.Kind.PLACEMENT_GROUPS),
            Subject.of(Subject.Kind.METADATA_SERVERS),
            Subject.CLUSTER)) {
      assertTrue(
          ExplainCommand.candidates(subject.toString()).contains(subject), subject::toString);
    }
  }

  @Test
  void prefixRestrictsTheKind() {
    assertEquals(List.of(Subject.namespace("s1")), ExplainCommand.candidates("namespace s1"));
    assertFalse(ExplainCommand.candidates("node s1").contains(Subject.namespace("s1")));
    assertTrue(
        ExplainCommand.candidates("s1")
            .containsAll(List.of(Subject.namespace("s1"), Subject.storageNode("s1"))));
  }

  @Test
  void warnsIfOnlySomeReplicasAreDown() {
    String warning =
        DiagnosisText.warning(new Diagnosis.Replicas(List.of("s1"), 0, Optional.empty()))
            .orElseThrow();
    assertTrue(
        warning.endsWith("to check that the file is still readable, run: skerry fsck --data"),
        warning);
  }
}
