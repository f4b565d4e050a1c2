package io.skerry.metadata.security;

import io.skerry.metadata.model.keys.Secret;
import io.skerry.transport.security.TrustBundle;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The public part of the CA, as stored in a [Secret.Kind#CA_CERTIFICATE] row.
///
/// @param cross during a rotation, the new CA's key certified by the previous CA
public record CaCertificates(TrustBundle trust, Optional<X509Certificate> cross) {
  CaCertificates(X509Certificate only) {
    this(new TrustBundle(List.of(only)), Optional.empty());
  }

  public static CaCertificates of(Secret row) {
    try {
      List<X509Certificate> all =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(row.wrapped()))
              .stream()
              .map(X509Certificate.class::cast)
              .toList();
      return all.size() == 1
          ? new CaCertificates(all.getFirst())
          : new CaCertificates(new TrustBundle(all.subList(0, 2)), Optional.of(all.getLast()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the stored CA certificate is corrupt", e);
    }
  }

  public Secret row() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      for (X509Certificate certificate :
          Stream.concat(trust.certificates().stream(), cross.stream()).toList()) {
        bytes.writeBytes(certificate.getEncoded());
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encode the CA certificate", e);
    }
    return new Secret(Secret.Kind.CA_CERTIFICATE, trust.version(), bytes.toByteArray());
  }

  public CaCertificates withoutPrevious() {
    return new CaCertificates(trust.newest());
  }
}
