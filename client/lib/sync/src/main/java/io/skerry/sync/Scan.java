package io.skerry.sync;

/// How much a pass examines.
public enum Scan {
  /// What the endpoints report as changed.
  CHANGES,
  /// Also the problems of earlier passes.
  RETRY,
  /// Everything.
  FULL
}
