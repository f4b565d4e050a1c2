package io.skerry.metadata.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.ManagementFactory;

/// Detects requests retained by in-process servers. Requests are padded so that a leak far exceeds
/// the normal growth of caches and pools. Use only in isolated tests.
final class MemoryLeakDetector {
  private static final long MAX_GROWTH = 24 << 20;

  /// A field number that no message uses.
  private static final int PADDING_FIELD = 9_999;

  private final UnknownFieldSet padding;
  private long baseline;

  MemoryLeakDetector(int paddingBytes) {
    ByteString bytes = ByteString.copyFrom(new byte[paddingBytes]);
    UnknownFieldSet.Field field =
        UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes).build();
    padding = UnknownFieldSet.newBuilder().addField(PADDING_FIELD, field).build();
  }

  /// Returns the request padded with an unknown field.
  Message pad(Message request) {
    return request.toBuilder().setUnknownFields(padding).build();
  }

  /// Records the baseline for [#assertNoGrowth].
  void recordBaseline() {
    baseline = usedBytes();
  }

  void assertNoGrowth() {
    long growth = usedBytes() - baseline;
    assertTrue(growth < MAX_GROWTH, growth + " bytes of memory growth");
  }

  private static long usedBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed()
        + Math.max(0, PlatformDependent.usedDirectMemory());
  }
}
