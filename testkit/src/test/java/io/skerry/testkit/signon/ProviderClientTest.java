package io.skerry.testkit.signon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.skerry.metadata.oidc.ProviderClient;
import io.skerry.metadata.oidc.ProviderException;
import io.skerry.proto.types.ProviderSettings;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The metadata server's client of an identity provider accepts only what that provider issued for
/// this sign-in.
class ProviderClientTest {
  private static final URI REDIRECT = URI.create("https://files.example/login/callback");

  @AutoClose private final MockProvider provider = new MockProvider();

  private ProviderClient client() throws ProviderException {
    return new ProviderClient(
        provider.settings().withScopes(List.of("openid")), MockProvider.SECRET);
  }

  private ProviderClient.Identity signIn(ProviderClient client, String subject) throws Exception {
    ProviderClient.Start start = client.begin(REDIRECT);
    String code = provider.code(start.url().toString(), subject);
    return client.identify(client.redeem(code, start.verifier(), REDIRECT)).orElseThrow();
  }

  private void assertRefused(
      ProviderClient client, String reason, MockProvider.TokenWriter writer) {
    provider.writeTokensWith(writer);
    ProviderException e = assertThrows(ProviderException.class, () -> signIn(client, "carol"));
    assertEquals(ProviderException.Kind.TOKEN_INVALID, e.kind());
    assertTrue(e.reason().contains(reason), e.reason());
  }

  private MockProvider.TokenWriter withClaim(String name, @Nullable Object value) {
    return claims -> provider.sign(new JWTClaimsSet.Builder(claims).claim(name, value).build());
  }

  private static MockProvider.TokenWriter signedWith(JWSAlgorithm algorithm, JWSSigner signer) {
    return claims -> {
      SignedJWT token = new SignedJWT(new JWSHeader(algorithm), claims);
      token.sign(signer);
      return token.serialize();
    };
  }

  @Test
  void wrongClaimsAndSignaturesAreRefused() throws Exception {
    try (ProviderClient client = client()) {
      assertEquals("carol", signIn(client, "carol").subject());
      long now = Instant.now().getEpochSecond();
      assertRefused(client, "issuer", withClaim("iss", provider.issuer() + "2"));
      assertRefused(client, "audience", withClaim("aud", "another-client"));
      assertRefused(client, "Expired", withClaim("exp", now - 120));
      assertRefused(client, "issue time", withClaim("iat", now + 600));
      assertRefused(client, "nonce", withClaim("nonce", "that-of-another-sign-in"));
      assertRefused(client, "nonce", withClaim("nonce", null));
      assertRefused(client, "subject", withClaim("sub", "carol\nforged log line"));
      assertRefused(client, "Signed ID token expected", claims -> new PlainJWT(claims).serialize());
      assertRefused(
          client, "algorithm", signedWith(JWSAlgorithm.HS256, new MACSigner(MockProvider.SECRET)));
      var foreign = new ECDSASigner(new ECKeyGenerator(Curve.P_256).generate());
      assertRefused(client, "signature", signedWith(JWSAlgorithm.ES256, foreign));
    }
  }

  @Test
  void newKeyIsAcceptedAtOnceAndTheOldOneNoLonger() throws Exception {
    try (ProviderClient client = client()) {
      assertEquals("carol", signIn(client, "carol").subject());
      provider.rollOverKey();
      assertEquals("carol", signIn(client, "carol").subject());
      assertRefused(
          client,
          "no matching key",
          claims -> {
            String token = provider.sign(claims);
            provider.rollOverKey();
            return token;
          });
    }
  }

  @Test
  void codeNeedsItsVerifierAndWorksOnce() throws Exception {
    try (ProviderClient client = client()) {
      ProviderClient.Start victim = client.begin(REDIRECT);
      ProviderClient.Start attacker = client.begin(REDIRECT);
      String stolen = provider.code(victim.url().toString(), "carol");
      assertThrows(
          ProviderException.class, () -> client.redeem(stolen, attacker.verifier(), REDIRECT));
      String code = provider.code(victim.url().toString(), "carol");
      assertTrue(client.redeem(code, victim.verifier(), REDIRECT).refreshToken().isPresent());
      assertThrows(ProviderException.class, () -> client.redeem(code, victim.verifier(), REDIRECT));
    }
  }

  @Test
  void namesAreDerivedAndGroupsFound() throws Exception {
    var mapping =
        new ProviderSettings.Mapping("realm.roles", "staff", List.of(), List.of(), List.of());
    var settings = provider.settings().withScopes(List.of("openid")).withMapping(mapping);
    try (ProviderClient client = new ProviderClient(settings, MockProvider.SECRET)) {
      Map<String, String> names =
          Map.of(
              "Zoë.Smith@example.com",
              "zoe.smith",
              "../ACME\\bob; rm -rf",
              "acme-bob-rm-rf",
              "007",
              "u007",
              "李雷",
              "user",
              "x".repeat(50),
              "x".repeat(32));
      for (Map.Entry<String, String> name : names.entrySet()) {
        provider.setClaims("p", Map.of("email", name.getKey(), "realm", Map.of("roles", "staff")));
        assertEquals(
            new ProviderClient.Identity("p", name.getValue(), Optional.of(List.of("staff"))),
            signIn(client, "p"));
      }
      provider.writeTokensWith(withClaim("realm", null));
      assertEquals(
          Optional.of(List.of("staff")), signIn(client, "p").groups(), "from the user info");
    }
  }

  @Test
  void settingsAreTested() throws Exception {
    assertTestFails(provider.issuer(), "wrong", "rejects the client ID or secret");
    assertTestFails(provider.issuer() + "/", MockProvider.SECRET, "the provider's issuer is");
    assertTestFails("http://id.example/acme", MockProvider.SECRET, "must be an https URL");
    assertTestFails("http://127.0.0.1.example/", MockProvider.SECRET, "must be an https URL");
    assertTestFails("not a URL", MockProvider.SECRET, "not an OpenID Connect issuer");
    try (ProviderClient client = client()) {
      assertEquals(List.of("openid"), client.test());
      provider.editResponses(body -> body.put("padding", "x".repeat(600_000)));
      assertThrows(ProviderException.class, () -> signIn(client, "carol"));
    }
    provider.setDown(true);
    assertTestFails(provider.issuer(), MockProvider.SECRET, "HTTP status 503");
  }

  private void assertTestFails(String issuer, String secret, String reason) throws Exception {
    ProviderSettings good = provider.settings();
    var settings =
        new ProviderSettings(issuer, good.clientId(), "", List.of(), good.mapping(), good.lease());
    try (ProviderClient client = new ProviderClient(settings, secret)) {
      String message = assertThrows(ProviderException.class, client::test).reason();
      assertTrue(message.contains(reason), message);
    }
  }
}
