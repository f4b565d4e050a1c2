package io.skerry.proto.types;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// The most that somebody may do in a namespace. Modes and ACLs decide within that. Numbers are
/// stored, and each role includes those with lower ones.
public enum NamespaceRole {
  /// Nothing at all.
  NONE(0),
  /// Look, read and take shared locks.
  READER(1),
  /// Change, too.
  WRITER(2),
  /// Give roles to others, too.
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

  public static Optional<NamespaceRole> ofWord(String word) {
    return Arrays.stream(values()).filter(role -> role.toString().equals(word)).findFirst();
  }

  public boolean includes(NamespaceRole other) {
    return number >= other.number;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
