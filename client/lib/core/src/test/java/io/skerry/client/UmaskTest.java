package io.skerry.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.proto.types.OperatingSystem;
import org.junit.jupiter.api.Test;

class UmaskTest {
  @Test
  void shellReportsTheSameUmaskAsTheLinuxKernel() {
    assertEquals(Umask.read(OperatingSystem.LINUX), Umask.read(OperatingSystem.MACOS));
  }
}
