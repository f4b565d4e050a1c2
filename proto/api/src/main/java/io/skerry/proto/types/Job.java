package io.skerry.proto.types;

import java.util.stream.Stream;

/// A background job that an administrator can pause. The numbers are persisted.
public enum Job implements Labeled {
  REPAIR(1, "restores missing replicas, replaces lost nodes and drains nodes"),
  REBALANCE(2, "evens out disk usage across storage nodes"),
  SCRUB(3, "reads all stored data to detect corruption"),
  COMPACTION(4, "rewrites fragmented files"),
  ERASURE_CODING(5, "erasure-codes old data and transcodes between schemes"),
  GC(6, "frees the space of deleted data"),
  QUOTA_SCAN(7, "computes the initial usage of new directory quotas"),
  ANTI_ENTROPY(8, "checks storage nodes against the metadata and fixes differences"),
  REENCRYPTION(9, "rewrites data under new file keys after skerry key reencrypt"),
  TIERING(10, "copies data to external stores, for backups too, and evicts and recalls it");

  private final int number;

  private final String description;

  Job(int number, String description) {
    this.number = number;

    this.description = description;
  }

  public int number() {
    return number;
  }

  @Override
  public String toString() {
    return label();
  }

  /// Returns what the job does, as a phrase without a subject.
  public String description() {
    return description;
  }

  /// @throws IllegalArgumentException if no job has this number
  public static Job ofNumber(int number) {
    return Stream.of(values())
        .filter(job -> job.number == number)
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException("unknown job " + number));
  }
}
