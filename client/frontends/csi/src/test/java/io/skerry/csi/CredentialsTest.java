package io.skerry.csi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.admin.WorkloadTrust;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CredentialsTest {
  private final SigningKey key = SigningKey.create();

  private static byte[] decode(String text) {
    return Base64.getUrlDecoder().decode(text);
  }

  @Test
  void tokenVerifiesWithTheKeyInTheNodeId() throws GeneralSecurityException {
    String subject = key.subject("node");
    String[] point = subject.substring("node/".length()).split("\\.", -1);
    var spec =
        new ECPublicKeySpec(
            new ECPoint(new BigInteger(1, decode(point[0])), new BigInteger(1, decode(point[1]))),
            ((ECPrivateKey) key.privateKey()).getParams());
    String[] token = key.token("node", "volume").split("\\.", -1);
    Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
    signature.initVerify(KeyFactory.getInstance("EC").generatePublic(spec));
    signature.update((token[0] + '.' + token[1]).getBytes(UTF_8));

    assertTrue(signature.verify(decode(token[2])));
    String claims = new String(decode(token[1]), UTF_8);
    assertTrue(claims.contains("\"sub\":\"" + subject + "\",\"aud\":\"volume\""), claims);
    WorkloadTrust trust = SigningKey.trust(subject, "volume").orElseThrow();
    assertTrue(
        trust.jwks().contains("\"x\":\"" + point[0] + "\",\"y\":\"" + point[1]), trust.jwks());
  }

  @Test
  void anyNodeNameGivesAValidIdWithinTheCsiLimit() {
    for (String name : List.of("worker-1.example", "a/b", "\"", "", "n".repeat(253))) {
      String subject = key.subject(name);
      assertTrue(subject.length() <= 256 && SigningKey.trust(subject, "a").isPresent(), subject);
      assertEquals(SigningKey.name(subject), SigningKey.name(SigningKey.create().subject(name)));
    }
    assertEquals(Optional.empty(), SigningKey.trust("worker-1", "a"));
    assertEquals(Optional.empty(), SigningKey.trust(key.subject("a") + '"', "a"));
  }

  @Test
  void keyFileIsPrivateAndNeverReplaced(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("node.key");
    assertEquals(SigningKey.loadOrCreate(file), SigningKey.loadOrCreate(file));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));

    Files.writeString(file, "damaged");
    assertThrows(IOException.class, () -> SigningKey.loadOrCreate(file));
    assertEquals("damaged", Files.readString(file));
  }

  @Test
  void driverCredentialRoundTripsAndHidesItsToken() {
    DriverCredential credential = new DriverCredential("address", "secret");
    assertEquals(credential, DriverCredential.parse(credential.text() + '\n'));
    assertFalse(credential.toString().contains("secret"));
  }

  @Test
  void attachmentRoundTripsAndItsAudienceNamesClusterAndVolume() {
    Attachment attachment = new Attachment("address", "binding", /* readOnly= */ true);
    assertEquals(attachment, Attachment.of(attachment.context()));
    assertNotEquals(Attachment.audience("a", "v"), Attachment.audience("b", "v"));
    assertNotEquals(Attachment.audience("a", "v"), Attachment.audience("a", "w"));
  }
}
