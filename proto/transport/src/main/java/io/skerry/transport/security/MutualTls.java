package io.skerry.transport.security;

import io.skerry.proto.types.Secret;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Consumer;

/// Holds a process's private key, certificate chain and cluster CA. Thread-safe.
public final class MutualTls {
  private final Map<Object, Consumer<Object>> observers = new WeakHashMap<>();
  private volatile Credentials credentials;

  /// A key, a chain and the CAs that were in use together.
  public record Credentials(
      PrivateKey key, List<X509Certificate> chain, TrustBundle trust, String trustId)
      implements Secret {
    @Override
    public String toString() {
      return "Credentials[" + trustId + "]";
    }

    Credentials(PrivateKey key, List<X509Certificate> chain, TrustBundle trust) {
      this(
          key,
          List.copyOf(chain),
          trust,
          chain.get(0).getIssuerX500Principal().equals(trust.newest().getSubjectX500Principal())
              ? trust.id()
              : "");
    }
  }

  /// @param chain certificate chain, leaf first
  /// @param ca the only trust anchor for peer certificates
  public MutualTls(PrivateKey key, List<X509Certificate> chain, X509Certificate ca) {
    this(key, chain, new TrustBundle(List.of(ca)));
  }

  /// @param chain certificate chain, leaf first
  /// @param trust the trust anchors for peer certificates
  public MutualTls(PrivateKey key, List<X509Certificate> chain, TrustBundle trust) {
    this.credentials = new Credentials(key, chain, trust);
  }

  public PrivateKey key() {
    return credentials.key();
  }

  /// Returns the current certificate chain, leaf first.
  public List<X509Certificate> chain() {
    return credentials.chain();
  }

  /// Returns the newest trusted CA.
  public X509Certificate ca() {
    return trust().newest();
  }

  /// Returns all trusted CAs.
  public TrustBundle trust() {
    return credentials.trust();
  }

  /// Returns the [TrustBundle#id], or an empty string if the certificate is not from the newest CA.
  /// Processes with equal IDs are at the same step of a CA rotation.
  public String trustId() {
    return credentials.trustId();
  }

  /// Returns the current credentials; a new object after each [#replace].
  public Credentials credentials() {
    return credentials;
  }

  /// Replaces the credentials for future handshakes, including those of existing contexts.
  public void replace(PrivateKey key, List<X509Certificate> chain, TrustBundle trust) {
    credentials = new Credentials(key, chain, trust);
    Map<Object, Consumer<Object>> current;
    synchronized (observers) {
      current = Map.copyOf(observers);
    }
    current.forEach((observer, action) -> action.accept(observer));
  }

  /// Applies an action to an observer after each [#replace], until the observer is garbage
  /// collected. The action must not refer to the observer.
  @SuppressWarnings("unchecked") // the action receives only its own observer
  public <T> void onChange(T observer, Consumer<T> action) {
    synchronized (observers) {
      observers.put(observer, it -> action.accept((T) it));
    }
  }
}
