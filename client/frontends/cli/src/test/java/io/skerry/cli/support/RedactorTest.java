package io.skerry.cli.support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the secrets of other software; `SupportBundleTest` covers those of a cluster.
class RedactorTest {
  private static final String SECRET = "Zm9vYmFyMDEyMzQ1Njc4OUFCQ0RF";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "denied hvs.% by Vault",
        "denied s.% by OpenBao",
        "aws_secret_access_key = %",
        "{\"secretAccessKey\": \"%\"}",
        "X-Vault-Token: %",
        "Authorization: Bearer %",
        "{\"client_token\":\"%\"}",
        "-DtrustStorePassword=% -Xmx1g",
        "https://user:%@proxy/",
        "open http://127.0.0.1:1/#/login?token=%",
        "%\n-----END PRIVATE KEY-----"
      })
  void masksOnlyTheSecret(String template) {
    assertEquals(
        template.replace("%", "[redacted]"),
        new Redactor(Map.of()).redact(template.replace("%", SECRET)));
  }

  @Test
  void masksSecretVariables() {
    Redactor redactor = new Redactor(Map.of("VAULT_TOKEN", "custom-root", "HOME", "/home/alice"));

    assertEquals("[redacted] in /home/alice", redactor.redact("custom-root in /home/alice"));
  }
}
