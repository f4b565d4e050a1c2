package io.skerry.testkit.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.WorkloadTrust;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.types.WorkloadClaims;
import java.time.Instant;
import java.util.UUID;

/// Signs the tokens of one service account, as a Kubernetes cluster with its own key would.
public final class TestIssuer {
  private final WorkloadClaims claims =
      new WorkloadClaims(
          "https://kubernetes.invalid", "files", "system:serviceaccount:jobs:" + UUID.randomUUID());
  private final ECKey key;

  public TestIssuer() throws JOSEException {
    key = new ECKeyGenerator(Curve.P_256).generate();
  }

  public WorkloadClaims claims() {
    return claims;
  }

  public String jwks() {
    return new JWKSet(key).toString();
  }

  public CredentialStatus bind(ClusterAdmin admin, String user, TokenScope scope)
      throws SkerryException {
    return admin.credentials().bindWorkload(user, "", scope, new WorkloadTrust(claims, jwks(), ""));
  }

  /// Returns a new token that is valid for ten minutes.
  public String token() throws JOSEException {
    JWTClaimsSet body =
        new JWTClaimsSet.Builder()
            .issuer(claims.issuer())
            .audience(claims.audience())
            .subject(claims.subject())
            .claim("exp", Instant.now().getEpochSecond() + 600)
            .build();
    SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), body);
    token.sign(new ECDSASigner(key));
    return token.serialize();
  }
}
