package io.skerry.proto.health;

import java.util.List;

/// A background activity or a warning. Neither affects the health status. Immutable.
///
/// @param affected everything else that the notice involves, such as placement groups
/// @param description one self-contained line for people, whose wording may change
public record HealthNotice(
    NoticeCode code, Subject subject, List<Subject> affected, String description) {
  public HealthNotice {
    affected = List.copyOf(affected);
  }

  /// Creates a notice that involves only its subject.
  public HealthNotice(NoticeCode code, Subject subject, String description) {
    this(code, subject, List.of(), description);
  }

  /// Returns the description followed by the code.
  public String line() {
    return code.tag(description);
  }
}
