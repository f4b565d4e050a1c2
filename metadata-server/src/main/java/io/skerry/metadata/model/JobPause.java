package io.skerry.metadata.model;

/// The time until which a background job is paused. Stored in the root group.
public record JobPause(Job job, long untilMillis) implements Row {
  public static RowKey<JobPause> key(Job job) {
    return new RowKey<>(Table.JOB_PAUSE, new KeyBytes().int32(job.number()).build());
  }

  public static RowRange<JobPause> all() {
    return RowRange.all(Table.JOB_PAUSE, new byte[0]);
  }

  @Override
  public RowKey<JobPause> key() {
    return key(job);
  }
}
