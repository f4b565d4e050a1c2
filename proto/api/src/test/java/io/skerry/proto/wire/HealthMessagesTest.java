package io.skerry.proto.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.ProblemInfo;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HealthMessagesTest {
  @Test
  void everyCodeAndKindOfSubjectSurvivesTheWire() {
    List<Subject> all = Stream.of(Subject.Kind.values()).map(it -> new Subject(it, "7")).toList();
    for (ProblemCode code : ProblemCode.values()) {
      HealthProblem problem =
          new HealthProblem(code, Subject.CLUSTER, all, "what", "automatic", "operator");
      assertEquals(problem, HealthMessages.decode(HealthMessages.encode(problem)));
    }
    for (NoticeCode code : NoticeCode.values()) {
      HealthNotice notice = new HealthNotice(code, Subject.namespace("demo"), all, "what");
      assertEquals(notice, HealthMessages.decode(HealthMessages.encode(notice)));
    }
  }

  @Test
  void problemFromANewerServerKeepsItsText() {
    ProblemInfo.Builder info = ProblemInfo.newBuilder().setCode("future").setDescription("what");
    info.getSubjectBuilder().setKindValue(999);
    assertEquals(
        new HealthProblem(ProblemCode.UNKNOWN, Subject.CLUSTER, "what", "", ""),
        HealthMessages.decode(info.build()));
  }
}
