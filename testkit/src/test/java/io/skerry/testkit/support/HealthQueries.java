package io.skerry.testkit.support;

import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import java.util.List;

/// Selects parts of the current health report by their codes.
public final class HealthQueries {
  private HealthQueries() {}

  public static List<HealthProblem> problems(ClusterAdmin cluster, ProblemCode code)
      throws SkerryException {
    return cluster.health().problems().stream().filter(it -> it.code() == code).toList();
  }

  public static boolean hasProblem(ClusterAdmin cluster, ProblemCode code) throws SkerryException {
    return !problems(cluster, code).isEmpty();
  }

  public static boolean hasProblem(ClusterAdmin cluster, ProblemCode code, Subject subject)
      throws SkerryException {
    return problems(cluster, code).stream().anyMatch(it -> it.concerns(subject));
  }

  public static boolean hasActivity(ClusterAdmin cluster, NoticeCode code, Subject subject)
      throws SkerryException {
    return cluster.health().activities().stream()
        .anyMatch(it -> it.code() == code && it.subject().equals(subject));
  }
}
