package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.Skerry;
import io.skerry.client.admin.NewS3Key;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Macs;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.provision.NodeFiles;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.transport.security.PeerIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;

/// Joins devices and gateways, and signs requests as an S3 client would.
final class TestCredentials {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private TestCredentials() {}

  /// Joins as a new device, whose identity is stored in a new subdirectory.
  static ClientConfig join(LocalCluster cluster, Role role, String name, Path directory)
      throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      return redeem(
          cluster, admin.cluster().createJoinToken(role, name, "", "", TIMEOUT), directory);
    }
  }

  static ClientConfig redeem(LocalCluster cluster, String token, Path directory)
      throws IOException {
    Path identity = Files.createTempDirectory(directory, "device");
    NodeFiles.writeIdentity(identity, JoinClient.join(token, List.of(), TIMEOUT));
    return ClientConfig.ofIdentity(identity, cluster.metadataServers());
  }

  /// Returns the ID of the device that a certificate names.
  static String deviceId(ClientConfig config) {
    return PeerIdentity.credential(config.tls().chain().getFirst()).orElseThrow().id();
  }

  static NewS3Key newKey(Skerry owner, TokenScope scope) throws SkerryException {
    return owner.cluster().credentials().createS3Key("", "test", Duration.ZERO, scope);
  }

  static Gateway.Proof sign(NewS3Key key) {
    return sign(key, 0);
  }

  /// Signs with Signature Version 4 and a date this many days ago.
  static Gateway.Proof sign(NewS3Key key, int ageDays) {
    LocalDate date = LocalDate.now(ZoneOffset.UTC).minusDays(ageDays);
    String scope = date.format(DateTimeFormatter.BASIC_ISO_DATE) + "/us-east-1/s3/aws4_request";
    byte[] signature = hmac(signingKey(key, scope), "request");
    return new Gateway.Proof(
        key.accessKeyId(), scope, "request", HexFormat.of().formatHex(signature));
  }

  static byte[] signingKey(NewS3Key key, String scope) {
    byte[] derived = ("AWS4" + key.secretAccessKey()).getBytes(StandardCharsets.UTF_8);
    for (String part : scope.split("/", -1)) {
      derived = hmac(derived, part);
    }
    return derived;
  }

  private static byte[] hmac(byte[] key, String text) {
    return Macs.sign(key, text.getBytes(StandardCharsets.UTF_8));
  }

  /// Returns a client that acts with a key.
  static Skerry connect(Gateway gateway, NewS3Key key) throws SkerryException {
    Gateway.Login login = gateway.authenticate(sign(key));
    return gateway.connect(() -> login);
  }

  /// Returns the message of the error.
  static String assertRefused(ErrorCode code, Callable<?> call) {
    SkerryException refused = assertThrows(SkerryException.class, call::call);
    assertEquals(code, refused.errorCode(), refused::getMessage);
    return String.valueOf(refused.getMessage());
  }

  static void awaitUnauthenticated(Callable<?> call) {
    await().atMost(TIMEOUT).untilAsserted(() -> assertRefused(ErrorCode.UNAUTHENTICATED, call));
  }
}
