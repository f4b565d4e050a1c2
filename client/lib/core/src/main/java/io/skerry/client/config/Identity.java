package io.skerry.client.config;

import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.error.IoFailures;
import io.skerry.proto.files.SavedText;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/// The PEM files of a configured identity: certificate chain, private key and CA certificate.
public record Identity(Path certificate, Path key, Path ca) {

  /// Returns the files with their default names in a directory.
  public static Identity in(Path dir) {
    return new Identity(
        dir.resolve("certificate.pem"), dir.resolve("key.pem"), dir.resolve("authority.pem"));
  }

  /// Loads the credentials.
  ///
  /// @throws ConfigurationException if a file is missing or invalid, or the certificate is outside
  ///   its validity period and the identity knows no mirror partner
  public MutualTls load() {
    try {
      List<X509Certificate> chain = Pem.certificates(read(certificate));
      if (chain.get(0).getNotAfter().toInstant().isAfter(Instant.now())
          || !new IdentityFiles(certificate, key, ca).hasPartners()) {
        chain.get(0).checkValidity();
      }
      return new MutualTls(Pem.privateKey(read(key)), chain, TrustBundle.parse(read(ca)));
    } catch (CertificateExpiredException e) {
      throw new ConfigurationException(
          certificate
              + ": this certificate has expired ("
              + e.getMessage()
              + "; the system time is "
              + Instant.now()
              + "); correct the clock, or join again with a new token",
          e);
    } catch (CertificateNotYetValidException e) {
      throw new ConfigurationException(
          certificate
              + ": this certificate is not valid yet ("
              + e.getMessage()
              + "; the system time is "
              + Instant.now()
              + "); correct the clock");
    } catch (GeneralSecurityException e) {
      throw new ConfigurationException(
          certificate.getParent() + ": unusable identity: " + e.getMessage());
    }
  }

  /// Returns the cluster ID in the certificate.
  ///
  /// @throws ConfigurationException if it is not a Skerry certificate
  public static String cluster(MutualTls tls) {
    return PeerIdentity.of(tls.chain().get(0))
        .map(PeerIdentity::cluster)
        .orElseThrow(() -> new ConfigurationException("not a Skerry certificate"));
  }

  private static String read(Path file) {
    try {
      return SavedText.read(file);
    } catch (IOException e) {
      throw new ConfigurationException(file + ": " + IoFailures.reason(e));
    }
  }
}
