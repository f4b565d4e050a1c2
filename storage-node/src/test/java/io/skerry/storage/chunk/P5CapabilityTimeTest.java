package io.skerry.storage.chunk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Macs;
import io.skerry.proto.wire.Capability;
import io.skerry.transport.auth.Revocations;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// P5: capability expiry uses the leader's clock, regardless of the issuer's and the node's clocks.
class P5CapabilityTimeTest {
  private static final byte[] KEY = new byte[32];
  private static final long LEADER_MILLIS = 1_700_000_000_000L;
  private static final long TTL_MILLIS = 300_000;

  @Test
  void expiryUsesLeaderClock() {
    assertEquals(Optional.empty(), check(LEADER_MILLIS + TTL_MILLIS, 0));
    assertEquals(Optional.empty(), check(LEADER_MILLIS + TTL_MILLIS, TTL_MILLIS - 1));
    assertRejectedWith(
        "it expired at 2023-11-14T22:18:20Z", LEADER_MILLIS + TTL_MILLIS, TTL_MILLIS);
    assertRejectedWith(
        "the metadata leader's clock reads 2023-11-14T22:18:20Z", LEADER_MILLIS, TTL_MILLIS);
  }

  @Test
  void rejectsExpiryTooFarInFuture() {
    long hour = TimeUnit.HOURS.toMillis(1);
    assertRejectedWith("was ahead", LEADER_MILLIS + hour + TTL_MILLIS, 0);
    assertEquals(Optional.empty(), check(LEADER_MILLIS + TTL_MILLIS + 9_000, 0));
  }

  private static void assertRejectedWith(
      String expected, long expiresAtMillis, long elapsedMillis) {
    ChunkRefusedException error = check(expiresAtMillis, elapsedMillis).orElseThrow();
    assertEquals(ErrorCode.CAPABILITY_REFUSED, error.code());
    assertTrue(String.valueOf(error.getMessage()).contains(expected), error.getMessage());
  }

  private static Optional<ChunkRefusedException> check(long expiresAtMillis, long elapsedMillis) {
    Membership membership =
        new Membership(
            4,
            77,
            0,
            LEADER_MILLIS,
            10_000,
            TTL_MILLIS,
            Map.of(1, new NodeKeys(1, KEY, KEY)),
            1,
            List.of(1),
            Revocations.NONE,
            false);
    Capability capability =
        new Capability(
            ChunkId.of(77, 1, 5),
            9,
            1,
            ChunkOperation.READ,
            "alice",
            4,
            expiresAtMillis,
            ByteString.EMPTY,
            Capability.Terms.NONE);
    byte[] mac = Macs.sign(KEY, capability.canonicalBytes());
    return membership.checkCapability(
        new PresentedCapability(capability, 1, mac),
        ChunkOperation.READ,
        "alice",
        TimeUnit.MILLISECONDS.toNanos(elapsedMillis));
  }
}
