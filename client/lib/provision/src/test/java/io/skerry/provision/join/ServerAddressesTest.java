package io.skerry.provision.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.transport.net.HostPort;
import java.net.SocketException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerAddressesTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.2, 127.0.0.2",
    "::1, ::1",
    "localhost, localhost",
    "node1, 0.0.0.0",
    "203.0.113.77, 0.0.0.0",
    "2001:db8::77, 0.0.0.0"
  })
  void bindsWildcardUnlessAdvertisedAddressIsLocal(String advertised, String bound)
      throws SocketException {
    assertEquals(
        new HostPort(bound, 9410), ServerAddresses.listenAddress(new HostPort(advertised, 9410)));
  }
}
