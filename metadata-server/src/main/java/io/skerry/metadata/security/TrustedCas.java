package io.skerry.metadata.security;

import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// Configures TLS for an external service whose certificate comes from a private CA.
public final class TrustedCas {
  private TrustedCas() {}

  /// Returns a context that trusts only the certificates in the PEM text.
  public static SSLContext sslContext(String pem) throws GeneralSecurityException, IOException {
    var trusted = java.security.KeyStore.getInstance(java.security.KeyStore.getDefaultType());
    trusted.load(null, null);
    for (X509Certificate certificate : Pem.certificates(pem)) {
      trusted.setCertificateEntry("authority-" + trusted.size(), certificate);
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
