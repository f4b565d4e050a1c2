package io.skerry.metadata.oidc;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.oidc.ProviderException.Kind;
import io.skerry.proto.types.WorkloadClaims;
import java.text.ParseException;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Selects the binding that accepts a workload's OIDC token. Only the issuer of a binding whose
/// claims match is ever contacted. Methods may block on it. Thread-safe.
public final class WorkloadVerifier {
  private static final int MAX_TOKEN_LENGTH = 16 << 10;
  private static final int MAX_SETTING_LENGTH = 32 << 10;

  /// A token without a key ID matches every key of its type.
  private static final int MAX_KEYS_TRIED = 8;

  private final InstantSource clock;
  private final Cache<Source, IssuerKeys> issuers =
      Caffeine.newBuilder().expireAfterAccess(IssuerKeys.MAX_AGE_IN_OUTAGE).build();

  /// Several Kubernetes clusters often have the same issuer name.
  private record Source(String issuer, String caCertificates) {}

  public WorkloadVerifier(InstantSource clock) {
    this.clock = clock;
  }

  /// Validates a new binding, and tests that its issuer's keys can be obtained.
  public static void test(Credential.Workload binding) throws ProviderException {
    WorkloadClaims claims = binding.claims();
    if (!Stream.of(claims.issuer(), claims.audience(), claims.subject())
        .allMatch(it -> it.matches("[^\\p{C}\\p{Zl}\\p{Zp}*]{1,512}"))) {
      throw ProviderException.failing(
          "the issuer, audience and subject need 1 to 512 printable characters, and no wildcards");
    }
    if (binding.jwks().length() + binding.issuerCas().length() > MAX_SETTING_LENGTH) {
      throw ProviderException.failing("the JWK set or the CA file is larger than 32 KiB");
    }
    if (binding.issuerCas().contains("PRIVATE KEY")) {
      throw ProviderException.failing("the CA file contains a private key");
    }
    if (binding.jwks().isEmpty()) {
      try {
        var _ = IssuerKeys.fetch(claims.issuer(), binding.issuerCas());
      } catch (ProviderException e) {
        String hint = "; if the metadata servers cannot fetch the keys, pass them with --jwks";
        throw new ProviderException(Kind.FAILING, e.reason() + hint, e);
      }
    } else if (binding.issuerCas().isEmpty()) {
      var _ = IssuerKeys.parse(binding.jwks());
    } else {
      throw ProviderException.failing("with a JWK set nothing is fetched, so omit the CA file");
    }
  }

  /// Returns the newest of a user's bindings that accepts a token.
  ///
  /// @throws ProviderException with a reason that may be shown to the anonymous caller
  public Credential verify(List<Credential> bindings, String text) throws ProviderException {
    SignedJWT token = parse(text);
    JWTClaimsSet claims = validClaims(token);
    List<Credential> candidates =
        bindings.stream()
            .filter(it -> matches(it.workload().claims(), claims))
            .sorted(Comparator.comparingLong(Credential::createdAtMillis).reversed())
            .toList();
    ProviderException failure =
        invalid(
            candidates.isEmpty()
                ? "the user has no binding for the token's issuer %s, audience %s and subject %s"
                    .formatted(claims.getIssuer(), claims.getAudience(), claims.getSubject())
                : "the token is not signed with a known key of its issuer");
    for (Credential candidate : candidates) {
      try {
        if (isSigned(token, candidate.workload())) {
          return candidate;
        }
      } catch (ProviderException e) {
        failure = e;
      }
    }
    throw failure;
  }

  private static SignedJWT parse(String text) throws ProviderException {
    if (text.length() > MAX_TOKEN_LENGTH) {
      throw invalid("the token is larger than 16 KiB");
    }
    try {
      SignedJWT token = SignedJWT.parse(text);
      if (!ProviderClient.ALGORITHMS.contains(token.getHeader().getAlgorithm())) {
        throw invalid("the token must be signed with an RSA or EC key");
      }
      return token;
    } catch (ParseException | RuntimeException e) {
      throw new ProviderException(Kind.TOKEN_INVALID, "the token is not a signed JWT", e);
    }
  }

  /// Checks the expiry and the start of validity, with a minute's allowance for clock skew.
  private static JWTClaimsSet validClaims(SignedJWT token) throws ProviderException {
    try {
      JWTClaimsSet claims = token.getJWTClaimsSet();
      new DefaultJWTClaimsVerifier<>(null, Set.of("iss", "sub", "aud", "exp")).verify(claims, null);
      if (claims.getExpirationTime() == null) {
        throw invalid("the token has no expiry");
      }
      return claims;
    } catch (BadJWTException e) {
      throw new ProviderException(Kind.TOKEN_INVALID, "the token is invalid: " + e.getMessage(), e);
    } catch (ParseException | RuntimeException e) {
      throw new ProviderException(Kind.TOKEN_INVALID, "the token's claims are malformed", e);
    }
  }

  private static boolean matches(WorkloadClaims expected, JWTClaimsSet claims) {
    return expected.issuer().equals(claims.getIssuer())
        && expected.subject().equals(claims.getSubject())
        && claims.getAudience().contains(expected.audience());
  }

  private boolean isSigned(SignedJWT token, Credential.Workload binding) throws ProviderException {
    if (!binding.jwks().isEmpty()) {
      return isSigned(token, IssuerKeys.parse(binding.jwks()));
    }
    return issuers
        .get(
            new Source(binding.claims().issuer(), binding.issuerCas()),
            it -> new IssuerKeys(it.issuer(), it.caCertificates(), clock))
        .satisfy(keys -> isSigned(token, keys));
  }

  private static boolean isSigned(SignedJWT token, JWKSet keys) {
    return new JWKSelector(JWKMatcher.forJWSHeader(token.getHeader()))
        .select(keys).stream().limit(MAX_KEYS_TRIED).anyMatch(key -> isSigned(token, key));
  }

  private static boolean isSigned(SignedJWT token, JWK key) {
    try {
      return token.verify(
          new DefaultJWSVerifierFactory()
              .createJWSVerifier(token.getHeader(), ((AsymmetricJWK) key).toPublicKey()));
    } catch (JOSEException e) {
      return false; // for example, a key on another curve
    }
  }

  private static ProviderException invalid(String reason) {
    return new ProviderException(Kind.TOKEN_INVALID, reason, null);
  }
}
