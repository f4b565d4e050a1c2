package io.skerry.metadata.model.file;

import io.skerry.metadata.model.EnumNumbers;

/// How an inode got its mode. It decides whether an owner-only mode makes the inode private (ADR
/// 0047). The numbers are persisted.
public enum ModeOrigin {
  /// Somebody set the mode, or the origin does not matter or is unknown.
  CHOSEN(0),
  /// Nobody chose it: it is the result of a umask, or that of a new namespace's root.
  DEFAULT(1),
  /// The program that created the inode requested it, as `mkstemp` does.
  REQUESTED(2);

  private final int number;

  ModeOrigin(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  public static ModeOrigin ofNumber(int number) {
    return EnumNumbers.find(values(), ModeOrigin::number, number, "mode origin");
  }
}
