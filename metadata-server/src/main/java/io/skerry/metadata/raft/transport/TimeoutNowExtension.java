package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.UnknownFieldSet;
import java.time.Duration;
import java.util.List;

/// Extends JRaft's TimeoutNow request with the time since the last delegation renewal, carried as
/// an unknown protobuf field.
final class TimeoutNowExtension {
  private static final int SINCE_RENEWAL_MILLIS_FIELD = 1_001;

  /// Exceeds any delegation lease, and prevents overflow in nanosecond arithmetic.
  private static final long MAX_MILLIS = 3_600_000;

  private TimeoutNowExtension() {}

  static TimeoutNowRequest attach(TimeoutNowRequest request, Duration sinceLastRenewal) {
    UnknownFieldSet.Field field =
        UnknownFieldSet.Field.newBuilder().addVarint(sinceLastRenewal.toMillis()).build();
    return request.toBuilder()
        .setUnknownFields(
            UnknownFieldSet.newBuilder().addField(SINCE_RENEWAL_MILLIS_FIELD, field).build())
        .build();
  }

  static Duration sinceLastRenewal(TimeoutNowRequest request) {
    List<Long> values =
        request.getUnknownFields().getField(SINCE_RENEWAL_MILLIS_FIELD).getVarintList();
    return Duration.ofMillis(values.isEmpty() ? 0 : Math.clamp(values.getFirst(), 0L, MAX_MILLIS));
  }
}
