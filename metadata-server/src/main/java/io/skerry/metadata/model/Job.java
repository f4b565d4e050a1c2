package io.skerry.metadata.model;

import java.util.Optional;
import java.util.stream.Stream;

/// A background job that an administrator can pause. The numbers are persisted.
public enum Job {
  REPAIR(1, "repair", "restores missing replicas, replaces lost nodes and drains nodes"),
  BALANCE(2, "rebalance", "evens out disk usage across storage nodes"),
  SCRUB(3, "scrub", "reads all stored data to detect corruption"),
  COMPACTION(4, "compaction", "rewrites fragmented files"),
  CODING(5, "erasure-coding", "erasure-codes old data and transcodes between schemes"),
  RECLAIM(6, "gc", "frees the space of deleted data"),
  RECOUNT(7, "quota-scan", "computes the initial usage of new directory quotas"),
  COMPARE(8, "anti-entropy", "checks storage nodes against the metadata and fixes differences");

  private final int number;
  private final String word;
  private final String what;

  Job(int number, String word, String what) {
    this.number = number;
    this.word = word;
    this.what = what;
  }

  public int number() {
    return number;
  }

  /// Returns the name used on the command line and in reports.
  public String word() {
    return word;
  }

  public String what() {
    return what;
  }

  public static Optional<Job> ofWord(String word) {
    return Stream.of(values()).filter(job -> job.word.equals(word)).findFirst();
  }

  /// @throws IllegalArgumentException if no job has this number
  public static Job ofNumber(int number) {
    return Stream.of(values())
        .filter(job -> job.number == number)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown job " + number));
  }
}
