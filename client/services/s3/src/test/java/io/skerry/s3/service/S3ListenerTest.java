package io.skerry.s3.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.daemon.config.ConfigBinder;
import io.skerry.daemon.config.ConfigException;
import io.skerry.daemon.config.S3Config;
import io.skerry.web.ListenAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class S3ListenerTest {
  @TempDir Path dir;

  @Test
  void onlyLoopbackCanGoWithoutTls() throws IOException {
    S3Listener local = listener("listen: 127.0.0.1:9430");
    assertEquals("https", local.options().address().scheme());
    assertEquals(Files.readString(local.selfSigned().orElseThrow()), local.options().certificate());
    assertEquals(
        "",
        listener("listen: 127.0.0.1:9430\npublicUrl: https://proxy.test").options().certificate());
    assertEquals(
        "http",
        listener("listen: 127.0.0.1:9430\ntls.loopback: false").options().address().scheme());

    S3Listener open = listener("listen: 0.0.0.0:9430\ntls.loopback: false\ndomain: s3.test");
    ListenAddress address = open.options().address();
    assertEquals("https", address.scheme());
    assertEquals(Optional.of(dir.resolve("tls/certificate.pem")), open.selfSigned());
    assertTrue(address.allowsHost("files.test") && address.allowsHost("bucket.s3.test"));
  }

  @Test
  void theOperatorsCertificateTakesPrecedence() throws IOException {
    var _ = listener("listen: 0.0.0.0:9430\npublicUrl: https://own.test");

    S3Listener own =
        listener(
            "listen: 10.0.0.1:9430\ntls: {certificate: tls/certificate.pem, key: tls/key.pem}");
    assertEquals(Optional.empty(), own.selfSigned());
    assertTrue(own.options().address().allowsHost("own.test"));
    assertFalse(own.options().address().allowsHost("10.0.0.1"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "publicUrl: s3.test",
        "publicUrl: https://s3.test/path",
        "domain: S3.test:9430",
        "tls.key: key.pem"
      })
  void invalidSettingsAreRefused(String line) {
    assertThrows(ConfigException.class, () -> listener("listen: 127.0.0.1:9430\n" + line));
  }

  private S3Listener listener(String yaml) throws IOException {
    S3Config config = ConfigBinder.parse(S3Config.class, "s3.yaml", yaml, dir);
    return S3Listener.of(config, dir, Optional.of("files.test"));
  }
}
