package io.skerry.metadata.oidc;

import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.net.URI;
import java.net.URISyntaxException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Caches the signing keys that a workload's issuer publishes. Anonymous callers cause the fetches,
/// so these are spaced whatever the tokens say. Thread-safe.
final class IssuerKeys {
  /// How long a withdrawn key is still accepted.
  static final Duration MAX_AGE = Duration.ofMinutes(5);

  /// The same, while the issuer is unreachable.
  static final Duration MAX_AGE_IN_OUTAGE = Duration.ofDays(1);

  static final Duration MIN_FETCH_INTERVAL = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
  private static final int MIN_RSA_BITS = 2048;

  private final String issuer;
  private final String caCertificates;
  private final InstantSource clock;
  private final ReentrantLock fetching = new ReentrantLock();
  private volatile Fetched fetched = new Fetched(new JWKSet(), Instant.EPOCH);
  private Instant attemptedAt = Instant.EPOCH;

  private record Fetched(JWKSet keys, Instant at) {}

  IssuerKeys(String issuer, String caCertificates, InstantSource clock) {
    this.issuer = issuer;
    this.caCertificates = caCertificates;
    this.clock = clock;
  }

  /// Returns whether the issuer's keys pass a test. Fetches them if they fail it or are old.
  ///
  /// @throws ProviderException if no keys are known
  boolean satisfy(Predicate<JWKSet> test) throws ProviderException {
    Fetched before = fetched;
    boolean passed = isWithin(before.at(), MAX_AGE_IN_OUTAGE) && test.test(before.keys());
    if (!passed) {
      fetching.lock();
    } else if (isWithin(before.at(), MAX_AGE) || !fetching.tryLock()) {
      return true;
    }
    try {
      refresh();
    } finally {
      fetching.unlock();
    }
    Fetched after = fetched;
    if (!isWithin(after.at(), MAX_AGE_IN_OUTAGE)) {
      throw ProviderException.failing(
          "cannot fetch the keys of the token's issuer; see the log of the root group's leader");
    }
    return after.at().equals(before.at()) ? passed : test.test(after.keys());
  }

  private void refresh() {
    if (isWithin(attemptedAt, MIN_FETCH_INTERVAL)) {
      return;
    }
    try {
      fetched = new Fetched(fetch(issuer, caCertificates), clock.instant());
    } catch (ProviderException e) {
      LOG.warn("cannot fetch the keys of workload issuer {}: {}", issuer, e.reason());
    } finally {
      attemptedAt = clock.instant();
    }
  }

  /// The clock may have been set back.
  private boolean isWithin(Instant time, Duration age) {
    return Duration.between(time, clock.instant()).abs().compareTo(age) < 0;
  }

  /// Reads only two fields of the discovery document, because that of Kubernetes lacks the others.
  static JWKSet fetch(String issuer, String caCertificates) throws ProviderException {
    try (ProviderHttp http = new ProviderHttp(caCertificates)) {
      URI base = ProviderHttp.requireSecure(new URI(issuer), "the issuer");
      URI url = new URI(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration");
      Map<String, Object> document = JSONObjectUtils.parse(http.get(url));
      if (!issuer.equals(document.get("issuer"))) {
        throw ProviderException.failing(url + " names the issuer " + document.get("issuer"));
      }
      URI keys = JSONObjectUtils.getURI(document, "jwks_uri");
      if (keys == null || !base.getScheme().equals(keys.getScheme())) {
        throw ProviderException.failing(url + " has no " + base.getScheme() + " jwks_uri");
      }
      return parse(http.get(keys));
    } catch (URISyntaxException | ParseException e) {
      throw new ProviderException(
          ProviderException.Kind.FAILING, issuer + " is not an OIDC issuer: " + e.getMessage(), e);
    }
  }

  /// Returns the usable keys of a JWK set.
  static JWKSet parse(String json) throws ProviderException {
    List<JWK> keys;
    try {
      keys = JWKSet.parse(json).getKeys();
    } catch (ParseException | RuntimeException e) {
      throw new ProviderException(ProviderException.Kind.FAILING, "the keys are not a JWK set", e);
    }
    if (keys.stream().anyMatch(JWK::isPrivate)) {
      throw ProviderException.failing("the JWK set contains a private or symmetric key");
    }
    List<JWK> usable =
        keys.stream()
            .filter(
                it -> it instanceof ECKey || (it instanceof RSAKey && it.size() >= MIN_RSA_BITS))
            .toList();
    if (usable.isEmpty()) {
      throw ProviderException.failing("the JWK set has no EC key, and no RSA key of 2048 bits");
    }
    return new JWKSet(usable);
  }
}
