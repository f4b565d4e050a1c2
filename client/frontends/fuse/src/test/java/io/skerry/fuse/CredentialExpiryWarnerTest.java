package io.skerry.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CredentialExpiryWarnerTest {
  @Test
  void warnsDailyInLastTwoWeeksUntilRenewed() {
    CredentialExpiryWarner warner = new CredentialExpiryWarner();
    int renewalHour = 78 * 24 + 1;

    List<Integer> hours =
        IntStream.range(0, 100 * 24)
            .filter(hour ->
                warner.warningIfDue(at(hour), at((hour < renewalHour ? 90 : 168) * 24)).isPresent())
            .boxed()
            .toList();

    assertEquals(List.of(76 * 24, 77 * 24, 78 * 24), hours);
  }

  private static Instant at(int hour) {
    return Instant.EPOCH.plus(Duration.ofHours(hour));
  }
}
