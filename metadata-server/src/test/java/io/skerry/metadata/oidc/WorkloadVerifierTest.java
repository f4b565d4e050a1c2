package io.skerry.metadata.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.factories.DefaultJWSSignerFactory;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.OctetSequenceKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.WorkloadClaims;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Uses an issuer whose discovery document has only the fields that workloads need.
final class WorkloadVerifierTest {
  private static final String SUBJECT = "system:serviceaccount:jobs:etl";

  private final JWK key = newKey("first");
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final String issuer = "http://127.0.0.1:" + server.getAddress().getPort();
  private final AtomicInteger fetches = new AtomicInteger();
  private volatile String published = new JWKSet(key).toString();
  private Instant now = Instant.now();
  private final WorkloadVerifier verifier = new WorkloadVerifier(() -> now);
  private final Credential binding = binding(1, "");

  WorkloadVerifierTest() throws IOException, JOSEException {
    server.createContext(
        "/",
        call -> {
          String body = published;
          if (!call.getRequestURI().getPath().equals("/keys")) {
            fetches.incrementAndGet();
            body = "{\"issuer\":\"" + issuer + "\",\"jwks_uri\":\"" + issuer + "/keys\"}";
          }
          String accepted = String.valueOf(call.getRequestHeaders().getFirst("Accept"));
          call.sendResponseHeaders(accepted.contains("application/jwk-set+json") ? 200 : 406, 0);
          call.getResponseBody().write(body.getBytes(UTF_8));
          call.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private static JWK newKey(String id) throws JOSEException {
    return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
  }

  private Credential binding(int createdAt, String jwks) {
    var detail = new Credential.Workload(new WorkloadClaims(issuer, "files", SUBJECT), jwks, "");
    return new Credential(
        "id" + createdAt,
        Role.USER,
        "etl",
        createdAt,
        Credential.NEVER,
        CredentialTerms.NONE,
        detail);
  }

  private JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .issuer(issuer)
        .audience(List.of("other", "files"))
        .subject(SUBJECT)
        .claim("exp", Instant.now().getEpochSecond() + 600);
  }

  private static String sign(JWK signer, JWTClaimsSet.Builder claims) throws JOSEException {
    JWSAlgorithm algorithm = signer instanceof RSAKey ? JWSAlgorithm.RS256 : JWSAlgorithm.ES256;
    var header = new JWSHeader.Builder(algorithm).keyID(signer.getKeyID()).build();
    SignedJWT token = new SignedJWT(header, claims.build());
    token.sign(new DefaultJWSSignerFactory().createJWSSigner(signer));
    return token.serialize();
  }

  private void assertAccepted(JWK signer) throws Exception {
    assertEquals(binding, verifier.verify(List.of(binding), sign(signer, claims())));
  }

  private void assertRefused(String reason, String token) {
    assertFails(reason, () -> verifier.verify(List.of(binding), token));
  }

  private static void assertFails(String reason, Executable call) {
    String actual = assertThrows(ProviderException.class, call).reason();
    assertTrue(actual.contains(reason), actual);
  }

  @Test
  void wrongClaimsAreRefusedWithoutContactingAnybody() throws Exception {
    long seconds = Instant.now().getEpochSecond();
    assertRefused("no binding", sign(key, claims().issuer(issuer + "/")));
    assertRefused("no binding", sign(key, claims().audience("other")));
    assertRefused("no binding", sign(key, claims().subject(SUBJECT + "2")));
    assertRefused("Expired", sign(key, claims().claim("exp", seconds - 61)));
    assertRefused("before use", sign(key, claims().claim("nbf", seconds + 120)));
    assertRefused("exp", sign(key, claims().claim("exp", null)));
    assertRefused("exp", sign(key, claims().claim("exp", null).serializeNullClaims(true)));
    assertEquals(0, fetches.get());
    assertAccepted(key);
  }

  @Test
  void onlyTheIssuersAsymmetricKeysSign() throws Exception {
    assertRefused("not a signed JWT", new PlainJWT(claims().build()).serialize());
    SignedJWT confused = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims().build());
    confused.sign(new MACSigner(key.toECKey().toPublicKey().getEncoded()));
    assertRefused("RSA or EC", confused.serialize());

    JWK own = newKey("first");
    var header = new JWSHeader.Builder(JWSAlgorithm.ES256).jwk(own.toPublicJWK()).build();
    SignedJWT selfCertified = new SignedJWT(header, claims().build());
    selfCertified.sign(new DefaultJWSSignerFactory().createJWSSigner(own));
    assertRefused("known key", selfCertified.serialize());
    String zeros = Base64URL.encode(new byte[64]).toString();
    assertRefused("known key", sign(key, claims()).replaceFirst("[^.]*$", zeros));
  }

  @Test
  void keysRollOverWithFewFetches() throws Exception {
    assertAccepted(key);
    JWK next = new RSAKeyGenerator(2048).keyID("second").generate();
    published = new JWKSet(List.of(key, next)).toString();
    for (int i = 0; i < 20; i++) {
      assertRefused("known key", sign(newKey("unknown" + i), claims()));
    }
    assertEquals(1, fetches.get());
    now = now.plus(IssuerKeys.MIN_FETCH_INTERVAL);
    assertAccepted(next);
    assertAccepted(key);
    assertEquals(2, fetches.get());

    published = new JWKSet(next).toString();
    now = now.plus(IssuerKeys.MAX_AGE);
    assertRefused("known key", sign(key, claims()));
  }

  @Test
  void knownKeysOutlastAnOutageByADay() throws Exception {
    assertAccepted(key);
    published = "unavailable";
    now = now.plus(Duration.ofHours(23));
    assertAccepted(key);
    now = now.plus(Duration.ofHours(1));
    assertRefused("cannot fetch", sign(key, claims()));
    assertRefused("cannot fetch", sign(key, claims()));
    assertEquals(3, fetches.get());
  }

  @Test
  void theNewestBindingWithTheTokensKeyIsSelected() throws Exception {
    JWK next = newKey("second");
    JWK foreign = newKey("first");
    List<Credential> bindings =
        List.of(
            binding(1, published),
            binding(2, new JWKSet(List.of(key, next)).toString()),
            binding(3, new JWKSet(foreign).toString()));
    assertEquals("id2", verifier.verify(bindings, sign(key, claims())).id());
    assertEquals("id3", verifier.verify(bindings, sign(foreign, claims())).id());
    assertEquals(0, fetches.get());
  }

  @Test
  void bindingTestsTheIssuerOrItsKeys() throws Exception {
    WorkloadVerifier.test(binding.workload());
    Map.of(
            issuer + "/other",
            "names the issuer",
            "http://example.invalid",
            "https",
            "https://*",
            "wildcards")
        .forEach((url, reason) -> {
          var other = new Credential.Workload(new WorkloadClaims(url, "a", "s"), "", "");
          assertFails(reason, () -> WorkloadVerifier.test(other));
        });
    Map.of(
            new JWKSet(key).toString(false),
            "private",
            new JWKSet(new OctetSequenceKeyGenerator(256).generate()).toString(false),
            "symmetric",
            new JWKSet(new RSAKeyGenerator(1024, true).generate()).toString(),
            "2048",
            "null",
            "not a JWK set")
        .forEach((jwks, reason) ->
            assertFails(reason, () -> WorkloadVerifier.test(binding(1, jwks).workload())));
  }

  @Test
  void damagedTokensAreRefusedWithAReason() throws Exception {
    List<Credential> bindings = List.of(binding(1, published));
    String[] valid = sign(key, claims()).split("\\.", -1);
    String[] insertions = {
      "null", "[", "{", "\"", "1e999", "-", "\\u0000", ",\"crit\":[1]", "[".repeat(5_000)
    };
    long seed = 77;
    Random random = new Random(seed);
    for (int i = 0; i < 2_000; i++) {
      String[] parts = valid.clone();
      int part = random.nextInt(2);
      StringBuilder json = new StringBuilder(new Base64URL(parts[part]).decodeToString());
      int start = random.nextInt(json.length());
      json.replace(
          start, start + random.nextInt(30), insertions[random.nextInt(insertions.length)] + ' ');
      parts[part] = Base64URL.encode(json.toString()).toString();
      String token = String.join(".", parts);
      assertThrows(
          ProviderException.class,
          () -> verifier.verify(bindings, token),
          "seed " + seed + ": " + json);
    }
  }
}
