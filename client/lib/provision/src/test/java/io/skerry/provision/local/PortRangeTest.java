package io.skerry.provision.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.provision.ProvisionException;
import org.junit.jupiter.api.Test;

class PortRangeTest {
  @Test
  void rangesDoNotShareAPortThatNoServerListensOnYet() {
    PortRange first = new PortRange(10_000, 10_000);
    int port = first.allocate();
    PortRange second = new PortRange(port, 1);
    assertThrows(ProvisionException.class, second::allocate);
    first.release(port);
    assertEquals(port, second.allocate());
    second.release(port);
  }
}
