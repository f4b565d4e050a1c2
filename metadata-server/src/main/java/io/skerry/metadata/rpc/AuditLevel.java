package io.skerry.metadata.rpc;

/// Which permitted calls on files the audit log has (ADR 0092).
public enum AuditLevel {
  /// Only refusals and changes of the cluster are written.
  NONE(0),
  CHANGES(1),
  /// Opens, listings and every other question, too.
  ALL(2);

  private final int number;

  AuditLevel(int number) {
    this.number = number;
  }

  /// As the configuration has it.
  public int number() {
    return number;
  }

  /// @throws IllegalArgumentException for a number that is none
  public static AuditLevel of(int number) {
    for (AuditLevel level : values()) {
      if (level.number == number) {
        return level;
      }
    }
    throw new IllegalArgumentException("auditLevel must be between 0 and 2, not " + number);
  }
}
