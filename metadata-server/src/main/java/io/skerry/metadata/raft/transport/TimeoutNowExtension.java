package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.UnknownFieldSet;
import java.time.Duration;
import java.util.List;

/// What a leader adds to Raft's request to take over: for how long no delegation has been renewed.
/// It rides in a field that Raft does not know.
final class TimeoutNowExtension {
  private static final int UNVOUCHED_MILLIS_FIELD = 1_001;

  /// Longer than any delegation; keeps sums of nanoseconds from overflowing.
  private static final long MAX_MILLIS = 3_600_000;

  private TimeoutNowExtension() {}

  static TimeoutNowRequest telling(TimeoutNowRequest request, Duration unvouched) {
    UnknownFieldSet.Field field =
        UnknownFieldSet.Field.newBuilder().addVarint(unvouched.toMillis()).build();
    return request.toBuilder()
        .setUnknownFields(
            UnknownFieldSet.newBuilder().addField(UNVOUCHED_MILLIS_FIELD, field).build())
        .build();
  }

  static Duration unvouched(TimeoutNowRequest request) {
    List<Long> told = request.getUnknownFields().getField(UNVOUCHED_MILLIS_FIELD).getVarintList();
    return Duration.ofMillis(told.isEmpty() ? 0 : Math.clamp(told.getFirst(), 0L, MAX_MILLIS));
  }
}
