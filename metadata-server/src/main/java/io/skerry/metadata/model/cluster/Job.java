package io.skerry.metadata.model.cluster;

import io.skerry.metadata.model.EnumNumbers;
import java.util.Optional;
import java.util.stream.Stream;

/// A background job that an administrator can pause. The numbers are persisted.
public enum Job {
  REPAIR(1, "repair", "restores missing replicas, replaces lost nodes and drains nodes"),
  REBALANCE(2, "rebalance", "evens out disk usage across storage nodes"),
  SCRUB(3, "scrub", "reads all stored data to detect corruption"),
  COMPACTION(4, "compaction", "rewrites fragmented files"),
  ERASURE_CODING(5, "erasure-coding", "erasure-codes old data and transcodes between schemes"),
  GC(6, "gc", "frees the space of deleted data"),
  QUOTA_SCAN(7, "quota-scan", "computes the initial usage of new directory quotas"),
  ANTI_ENTROPY(
      8, "anti-entropy", "checks storage nodes against the metadata and fixes differences"),
  REENCRYPTION(9, "reencryption", "rewrites data under new file keys after skerry key reencrypt");

  private final int number;
  private final String label;
  private final String description;

  Job(int number, String label, String description) {
    this.number = number;
    this.label = label;
    this.description = description;
  }

  public int number() {
    return number;
  }

  /// Returns the name used on the command line and in reports.
  public String label() {
    return label;
  }

  public String description() {
    return description;
  }

  public static Optional<Job> ofLabel(String label) {
    return Stream.of(values()).filter(job -> job.label.equals(label)).findFirst();
  }

  /// @throws IllegalArgumentException if no job has this number
  public static Job ofNumber(int number) {
    return EnumNumbers.find(values(), Job::number, number, "job");
  }
}
