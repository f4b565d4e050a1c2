package io.skerry.proto.health;

import java.util.List;

/// A condition that makes a cluster degraded or failed. Immutable. Programs should use the code and
/// the subjects; the three texts are for people and may change.
///
/// @param affected everything else that the problem involves, such as placement groups; complete
///   even where the description lists only the first few
/// @param description what is wrong
/// @param automaticAction what the cluster does about it; empty if nothing
/// @param operatorAction what the operator should do; empty if nothing
public record HealthProblem(
    ProblemCode code,
    Subject subject,
    List<Subject> affected,
    String description,
    String automaticAction,
    String operatorAction) {
  public HealthProblem {
    affected = List.copyOf(affected);
  }

  /// Creates a problem that involves only its subject.
  public HealthProblem(
      ProblemCode code,
      Subject subject,
      String description,
      String automaticAction,
      String operatorAction) {
    this(code, subject, List.of(), description, automaticAction, operatorAction);
  }

  /// Returns whether `other` is the subject or is affected.
  public boolean concerns(Subject other) {
    return subject.equals(other) || affected.contains(other);
  }
}
