package io.skerry.transport.auth;

import io.skerry.transport.security.TrustBundle;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The certificates that a peer presented in its handshake. Thread-safe.

public final class PeerChain {
  private final List<X509Certificate> certificates;

  /// Avoids verifying a signature on every call.
  private volatile @Nullable TrustBundle trustedBy;

  /// @param certificates leaf first
  public PeerChain(List<X509Certificate> certificates) {
    this.certificates = List.copyOf(certificates);
  }

  /// Returns the peer's own certificate. The handshake proved possession of its key.
  public X509Certificate leaf() {
    return certificates.get(0);
  }

  /// Returns whether the chain leads to one of these CAs, which may have changed since the
  /// handshake.
  public boolean isTrustedBy(TrustBundle trust) {
    if (trust.equals(trustedBy)) {
      return true;
    }
    boolean trusted = trust.trusts(certificates);
    if (trusted) {
      trustedBy = trust;
    }
    return trusted;
  }
}
