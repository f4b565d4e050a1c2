package io.skerry.transport.security;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The CA certificates that a process trusts, newest first: one, or two during a rotation (ADR
/// 0038). Immutable.
public final class TrustBundle {
  private static final Pattern VERSION = Pattern.compile("OU=version (\\d{1,9})");
  private static final int ID_CHARS = 16;
  private final List<X509Certificate> certificates;

  /// @param certificates self-signed certificates, newest first; not empty
  public TrustBundle(List<X509Certificate> certificates) {
    this.certificates = List.copyOf(certificates);
  }

  /// Parses the contents of `authority.pem`.
  ///
  /// @throws GeneralSecurityException if there is no certificate or one is malformed
  public static TrustBundle parse(String pem) throws GeneralSecurityException {
    return new TrustBundle(Pem.certificates(pem));
  }

  /// Returns the certificates, newest first.
  public List<X509Certificate> certificates() {
    return certificates;
  }

  /// Returns the CA that issues certificates.
  public X509Certificate newest() {
    return certificates.get(0);
  }

  /// Returns the version in the newest CA's name. It starts at 1 and increases with each rotation.
  public int version() {
    Matcher version = VERSION.matcher(newest().getSubjectX500Principal().getName());
    return version.find() ? Integer.parseInt(version.group(1)) : 1;
  }

  /// Returns whether the previous CA is still trusted.
  public boolean isRotating() {
    return certificates.size() > 1;
  }

  /// Returns a short text that differs between bundles. It detects changes and proves nothing.
  public String id() {
    StringJoiner id = new StringJoiner(",");
    for (X509Certificate ca : certificates) {
      String serial = ca.getSerialNumber().toString(Character.MAX_RADIX);
      id.add(serial.substring(0, Math.min(ID_CHARS, serial.length())));
    }
    return id.toString();
  }

  /// Returns the contents of `authority.pem`.
  public String pem() {
    return Pem.encode(certificates);
  }

  /// Returns whether the newest CA signed the certificate.
  public boolean isCurrent(X509Certificate leaf) {
    return isSignedBy(leaf, newest());
  }

  /// Returns whether a trusted CA signed the first certificate, directly or through a
  /// cross-certificate in second place. Does not check validity periods.
  public boolean trusts(List<X509Certificate> chain) {
    X509Certificate leaf = chain.get(0);
    return isSigned(leaf)
        || (chain.size() > 1
            && isSigned(chain.get(1))
            && chain.get(1).getBasicConstraints() >= 0
            && isSignedBy(leaf, chain.get(1)));
  }

  /// Returns whether this bundle may replace another. A stale response cannot bring back a retired
  /// CA.
  public boolean mayReplace(TrustBundle previous) {
    return previous.certificates.contains(certificates.get(certificates.size() - 1));
  }

  /// Returns a chain from the newest CA without the cross-certificate, if that is no longer needed.
  public List<X509Certificate> trim(List<X509Certificate> chain) {
    return isRotating() ? chain : chain.subList(0, 1);
  }

  private boolean isSigned(X509Certificate certificate) {
    return certificates.stream().anyMatch(ca -> isSignedBy(certificate, ca));
  }

  private static boolean isSignedBy(X509Certificate certificate, X509Certificate ca) {
    if (!certificate.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TrustBundle bundle && certificates.equals(bundle.certificates);
  }

  @Override
  public int hashCode() {
    return certificates.hashCode();
  }
}
