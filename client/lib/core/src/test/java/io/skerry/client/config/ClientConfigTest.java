package io.skerry.client.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientConfigTest {
  @ParameterizedTest
  @CsvSource({
    "1, 128, 32",
    "2, 8192, 64",
    "8, 8192, 256",
    "64, 256, 64",
    "64, 2048, 128",
    "128, 262144, 1024"
  })
  void buffersFollowCoresAndHeap(int cores, long heapMib, long expectedMib) {
    assertEquals(expectedMib << 20, ClientConfig.memoryBytesFor(cores, heapMib << 20));
  }
}
