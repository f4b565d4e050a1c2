package io.skerry.metadata.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.ManagementFactory;

/// Shows that servers in this process keep nothing of requests. These carry ballast, so that
/// keeping them weighs far more than caches and pools that fill. For tests that run alone.
final class HeldMemory {
  private static final long MAX_GROWTH = 24 << 20;

  /// No message has a field of this number.
  private static final int BALLAST_FIELD = 9_999;

  private final UnknownFieldSet ballast;
  private long before;

  HeldMemory(int ballastBytes) {
    ByteString bytes = ByteString.copyFrom(new byte[ballastBytes]);
    UnknownFieldSet.Field field =
        UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes).build();
    ballast = UnknownFieldSet.newBuilder().addField(BALLAST_FIELD, field).build();
  }

  /// A request that means the same.
  Message weighted(Message request) {
    return request.toBuilder().setUnknownFields(ballast).build();
  }

  /// From here on it must not grow.
  void mark() {
    before = held();
  }

  void assertNoGrowth() {
    long grown = held() - before;
    assertTrue(grown < MAX_GROWTH, grown + " bytes more are held");
  }

  private static long held() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed()
        + Math.max(0, PlatformDependent.usedDirectMemory());
  }
}
