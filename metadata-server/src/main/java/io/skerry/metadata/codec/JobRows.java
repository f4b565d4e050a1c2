package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.JobPause;
import io.skerry.metadata.model.Row;
import io.skerry.proto.stored.JobPauseRow;

/// Converts background job rows to and from protobuf.
final class JobRows {
  private JobRows() {}

  static MessageLite message(JobPause r) {
    return JobPauseRow.newBuilder()
        .setJob(r.job().number())
        .setUntilMillis(r.untilMillis())
        .build();
  }

  static Row pause(JobPauseRow r) {
    return new JobPause(Job.ofNumber(r.getJob()), r.getUntilMillis());
  }
}
