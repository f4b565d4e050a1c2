package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.X509Certificate;

/// Reloads identity files, so that a long-running client picks up a new certificate when its user
/// joins again. Not thread-safe.
final class IdentityReloader {
  private final IdentityFiles files;
  private MutualTls present;

  IdentityReloader(IdentityFiles files, MutualTls first) {
    this.files = files;
    this.present = first;
  }

  /// Returns the credentials on disk if they are a valid replacement, otherwise the current ones.
  MutualTls look() {
    try {
      X509Certificate found = Pem.certificates(IdentityFiles.text(files.certificate())).get(0);
      if (!found.equals(present.chain().get(0))) {
        MutualTls next = files.read();
        present = succeeds(next) ? next : present;
      }
      return present;
    } catch (SkerryException | GeneralSecurityException | IllegalArgumentException e) {
      return present; // the files are not replaced atomically
    }
  }

  /// Requires the same CA and principal, because sessions, locks and caches carry over.
  private boolean succeeds(MutualTls next) throws GeneralSecurityException {
    X509Certificate certificate = next.chain().get(0);
    certificate.checkValidity();
    certificate.verify(present.authority().getPublicKey());
    return next.authority().equals(present.authority())
        && PeerIdentity.of(certificate).equals(PeerIdentity.of(present.chain().get(0)))
        && keyFits(next);
  }

  private static boolean keyFits(MutualTls tls) throws GeneralSecurityException {
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(tls.key());
    byte[] signed = signature.sign();
    signature.initVerify(tls.chain().get(0).getPublicKey());
    return signature.verify(signed);
  }
}
