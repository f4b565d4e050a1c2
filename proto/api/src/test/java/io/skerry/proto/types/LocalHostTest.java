package io.skerry.proto.types;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LocalHostTest {
  @Test
  void unameReportsTheSameNameAsTheLinuxKernel() {
    assertEquals(LocalHost.name(OperatingSystem.LINUX), LocalHost.name(OperatingSystem.MACOS));
  }
}
