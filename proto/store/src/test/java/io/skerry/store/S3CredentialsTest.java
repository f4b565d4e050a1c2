package io.skerry.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every file has a matching profile, so that the SDK's provider chain is never consulted.
final class S3CredentialsTest {
  private final Path file;

  S3CredentialsTest(@TempDir Path directory) {
    file = directory.resolve("credentials");
  }

  static String profile(String name) {
    return "[%s]\naws_access_key_id = %s-key\naws_secret_access_key = hunter2\n"
        .formatted(name, name);
  }

  @Test
  void profileOfTheStoreOverridesTheDefaultAndChangesApplyAtOnce() throws IOException {
    S3Credentials credentials = new S3Credentials("cold", Optional.of(file));
    Files.writeString(file, profile("default") + profile("other"));
    assertEquals("default-key", credentials.resolveCredentials().accessKeyId());

    Files.writeString(file, profile("default") + profile("cold"));
    assertEquals("cold-key", credentials.resolveCredentials().accessKeyId());
    assertEquals("profile [cold] in " + file, credentials.source());
  }

  @Test
  void storeWithoutANameUsesTheOnlyProfile() throws IOException {
    Files.writeString(file, profile("cold"));
    assertEquals(
        "cold-key", new S3Credentials("", Optional.of(file)).resolveCredentials().accessKeyId());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "password = "})
  void brokenFileIsNamedButNeverQuoted(String key) throws IOException {
    S3Credentials credentials = new S3Credentials("cold", Optional.of(file));
    Files.writeString(file, profile("cold").replace("aws_secret_access_key = ", key));
    String message =
        assertThrows(S3Credentials.UnavailableException.class, credentials::resolveCredentials)
            .toString();
    assertTrue(message.contains(file.toString()), message);
    assertFalse(message.contains("hunter2") || message.contains("cold-key"), message);

    Files.writeString(file, profile("cold"));
    assertEquals("hunter2", credentials.resolveCredentials().secretAccessKey());
  }
}
