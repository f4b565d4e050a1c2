package io.skerry.proto.types;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// The upper bound on a user's access to a namespace. File modes and ACLs restrict it further. Each
/// role includes those with lower numbers; the numbers are persisted.
public enum NamespaceRole {
  /// No access.
  NONE(0),
  /// May list, read and acquire shared locks.
  READER(1),
  /// May also modify files and directories.
  WRITER(2),
  /// May also grant roles.
  OWNER(3);

  private final int number;

  NamespaceRole(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  public static Optional<NamespaceRole> ofNumber(int number) {
    return Arrays.stream(values()).filter(role -> role.number == number).findFirst();
  }

  public static Optional<NamespaceRole> parse(String text) {
    return Arrays.stream(values()).filter(role -> role.toString().equals(text)).findFirst();
  }

  public boolean includes(NamespaceRole other) {
    return number >= other.number;
  }

  /// Returns the role that includes both.
  public NamespaceRole max(NamespaceRole other) {
    return includes(other) ? this : other;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
