package io.skerry.mirror.service;

import static io.skerry.mirror.service.Takeover.Holder.ACTIVE_SERVICE;
import static io.skerry.mirror.service.Takeover.Holder.NO_SERVICE;
import static io.skerry.mirror.service.Takeover.Holder.SILENT_SERVICE;
import static io.skerry.mirror.service.Takeover.Holder.THIS_SERVICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.LinkModel;
import io.skerry.mirror.service.Takeover.Holder;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TakeoverTest {
  private static MirrorLink reported(String service, int secondsAgo) {
    var status =
        new MirrorLink.Status(
            MirrorReport.IN_SYNC,
            Optional.of(Duration.ofSeconds(secondsAgo)),
            false,
            service,
            0,
            Instant.EPOCH,
            List.of(),
            List.of());
    return new MirrorLink(
        "data",
        "id",
        "data",
        1,
        LinkModel.row(Role.PRIMARY, 1, 0).config(),
        false,
        false,
        Optional.empty(),
        status);
  }

  @Test
  void onlyARestartedServiceIgnoresItsOwnName() {
    assertEquals(NO_SERVICE, Takeover.holder(reported("one", 1), "one", true));
    assertEquals(ACTIVE_SERVICE, Takeover.holder(reported("one", 1), "one", false));
    assertEquals(ACTIVE_SERVICE, Takeover.holder(reported("one", 12), "two", true));
    assertEquals(SILENT_SERVICE, Takeover.holder(reported("one", 16), "two", true));
  }

  @Test
  void aServiceWithoutAFenceNeverInterruptsAnActiveOne() {
    for (Holder there : Holder.values()) {
      assertEquals(there == THIS_SERVICE, Takeover.delay(ACTIVE_SERVICE, there, true).isPresent());
    }
  }

  @Test
  void competingServicesNeverActAtTheSameTime() {
    assertEarlier(
        Takeover.delay(ACTIVE_SERVICE, THIS_SERVICE, false),
        Takeover.delay(ACTIVE_SERVICE, THIS_SERVICE, true));
    // After a failover, the active service takes the fence back before its standby does.
    assertEarlier(
        Takeover.delay(NO_SERVICE, THIS_SERVICE, true),
        Takeover.delay(NO_SERVICE, ACTIVE_SERVICE, true));
  }

  private static void assertEarlier(Optional<Duration> first, Optional<Duration> second) {
    assertTrue(first.orElseThrow().plusSeconds(2).compareTo(second.orElseThrow()) < 0);
  }
}
