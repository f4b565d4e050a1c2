package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.UnknownFieldSet;
import java.time.Duration;
import java.util.List;

/// Extends JRaft's TimeoutNow request with the time since the last delegation renewal, carried as
/// an unknown protobuf field.
final class TimeoutNowExtension {
  private static final int UNVOUCHED_MILLIS_FIELD = 1_001;

  /// Exceeds any delegation lease, and prevents overflow in nanosecond arithmetic.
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
