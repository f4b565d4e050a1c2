package io.skerry.storage.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.storage.store.StartRefusedException;
import io.skerry.transport.net.HostPort;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StorageConfigTest {
  private static final Path BASE = Path.of("/srv/s1");
  private static final String LEAST =
      """
      cluster: skerry-test
      node: s1
      listen: 127.0.0.1:7001
      advertise: s1.example:7001
      statusListen: 127.0.0.1:7002
      data: data
      metadataServers: [m1.example:6001, m2.example:6001]
      tls: {certificate: conf/c.pem, key: conf/k.pem, authority: /etc/skerry/a.pem}
      """;

  @Test
  void keysAndDefaultsAreThese() throws Exception {
    StorageConfig config = StorageConfig.parse(LEAST, BASE);

    assertEquals(
        new StorageConfig(
            "skerry-test",
            "s1",
            "a",
            "r1",
            new HostPort("127.0.0.1", 7001),
            new HostPort("s1.example", 7001),
            new HostPort("127.0.0.1", 7002),
            List.of(Path.of("/srv/s1/data")),
            0,
            0,
            0,
            false,
            1,
            0,
            0,
            0,
            List.of("m1.example:6001", "m2.example:6001"),
            new StorageConfig.Tls(
                Path.of("/srv/s1/conf/c.pem"),
                Path.of("/srv/s1/conf/k.pem"),
                Path.of("/etc/skerry/a.pem"))),
        config);
    assertEquals(
        List.of(
            "cluster",
            "node",
            "site",
            "rack",
            "listen",
            "advertise",
            "statusListen",
            "data",
            "capacityBytes",
            "minFreeBytes",
            "diskTimeoutSeconds",
            "bufferedWrites",
            "writeWindowMebibytes",
            "scrubSeconds",
            "scrubBytesPerSecond",
            "repairBytesPerSecond",
            "metadataServers",
            "tls"),
        Arrays.stream(StorageConfig.class.getRecordComponents()).map(c -> c.getName()).toList());
  }

  @Test
  void dataMayLieOnSeveralDisks() throws Exception {
    assertEquals(
        List.of(Path.of("/mnt/1"), Path.of("/srv/s1/2")),
        StorageConfig.parse(LEAST.replace("data: data", "data: [/mnt/1, 2]"), BASE).data());
    assertRefused("key data is missing", LEAST.replace("data: data", "data: []"));
    assertRefused(
        "data: /mnt/1 and /mnt/1/x overlap; name one directory on each disk",
        LEAST.replace("data: data", "data: [/mnt/1, /mnt/1/x]"));
  }

  @Test
  void disksAreToldOfBufferedWrites() throws Exception {
    assertFalse(StorageConfig.parse(LEAST, BASE).disks().bufferedWrites());
    assertTrue(StorageConfig.parse(LEAST + "bufferedWrites: true", BASE).disks().bufferedWrites());
  }

  @Test
  void anUnknownKeyIsNamed() {
    long lines = LEAST.lines().count();
    assertRefused("unknown key colour in line " + (lines + 1), LEAST + "colour: blue\n");
    assertRefused(
        "unknown key tls.password in line " + lines, LEAST.replace("{cert", "{password: x, cert"));
  }

  @Test
  void aMissingKeyIsNamed() {
    assertRefused("key node is missing", LEAST.replace("node: s1\n", ""));
    assertRefused("key tls.key is missing", LEAST.replace("key: conf/k.pem, ", ""));
  }

  @Test
  void aBadAddressIsNamed() {
    assertRefused(
        "listen: \"127.0.0.1\" is not host:port",
        LEAST.replace("listen: 127.0.0.1:7001", "listen: 127.0.0.1"));
    assertRefused(
        "metadataServers: \"m2.example:x\" is not host:port",
        LEAST.replace("m2.example:6001", "m2.example:x"));
  }

  private static void assertRefused(String message, String yaml) {
    StartRefusedException refusal =
        assertThrows(StartRefusedException.class, () -> StorageConfig.parse(yaml, BASE));
    assertEquals(message, refusal.getMessage());
  }
}
