package io.skerry.metadata.model;

import java.util.Optional;
import java.util.stream.Stream;

/// Work that the cluster does by itself and that an administrator may stop for a while. Numbers are
/// stored.
public enum Job {
  REPAIR(1, "repair", "makes missing copies, replaces lost nodes and empties drained ones"),
  BALANCE(2, "balance", "moves data from full storage nodes to emptier ones"),
  SCRUB(3, "scrub", "reads all that storage nodes hold and finds damage"),
  COMPACTION(4, "compaction", "puts files together that lie in many pieces"),
  CODING(5, "coding", "turns old copies into fragments where a namespace wants it, and recodes"),
  RECLAIM(6, "reclaim", "gives back the room of what was deleted"),
  RECOUNT(7, "recount", "counts what large directories hold that have got their first quota"),
  COMPARE(8, "compare", "compares storage nodes with the metadata and puts right what differs");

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

  /// As people name it.
  public String word() {
    return word;
  }

  /// What it does, for people.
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
        .orElseThrow(() -> new IllegalArgumentException("job " + number));
  }
}
