package io.skerry.metadata.model.cluster;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.Job;

/// The time until which a background job is paused. Stored in the root group.
public record JobPause(Job job, long untilMillis) implements Row {
  public static RowKey<JobPause> key(Job job) {
    return new KeyBytes().int32(job.number()).key(Table.JOB_PAUSE);
  }

  public static RowRange<JobPause> all() {
    return RowRange.all(Table.JOB_PAUSE);
  }

  @Override
  public RowKey<JobPause> key() {
    return key(job);
  }
}
