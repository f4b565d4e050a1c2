package io.skerry.proto.types;

/// What took a snapshot automatically, and will also delete it.
public enum SnapshotSource implements Labeled {
  /// The hourly schedule.
  HOURLY,
  /// The daily schedule.
  DAILY,
  /// The weekly schedule.
  WEEKLY,
  /// The recovery points of an asynchronous site.
  SITE,
  /// A mirror link.
  MIRROR;

  @Override
  public String toString() {
    return label();
  }
}
