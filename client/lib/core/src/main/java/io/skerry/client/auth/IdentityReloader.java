package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.X509Certificate;

/// Reloads identity files, so that a long-running client picks up a new certificate when its user
/// joins again. Not thread-safe.
final class IdentityReloader {
  private final IdentityFiles files;
  private MutualTls current;

  IdentityReloader(IdentityFiles files, MutualTls initial) {
    this.files = files;
    this.current = initial;
  }

  /// Returns the credentials on disk if they are a valid replacement, otherwise the current ones.
  MutualTls reload() {
    try {
      if (!Pem.certificates(IdentityFiles.readFile(files.certificate())).equals(current.chain())
          || !TrustBundle.parse(IdentityFiles.readFile(files.ca())).equals(current.trust())) {
        MutualTls next = files.read();
        current = isValidReplacement(next) ? next : current;
      }
      return current;
    } catch (SkerryException | GeneralSecurityException | IllegalArgumentException e) {
      return current; // the files are not replaced atomically
    }
  }

  /// Requires the same principal and the same or a later CA, because sessions, locks and caches
  /// carry over.
  private boolean isValidReplacement(MutualTls next) throws GeneralSecurityException {
    X509Certificate certificate = next.chain().get(0);
    certificate.checkValidity();
    return next.trust().trusts(next.chain())
        && (next.trust().mayReplace(current.trust())
            || next.trust().version() > current.trust().version())
        && PeerIdentity.of(certificate).equals(PeerIdentity.of(current.chain().get(0)))
        && keyMatchesCertificate(next);
  }

  private static boolean keyMatchesCertificate(MutualTls tls) throws GeneralSecurityException {
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(tls.key());
    byte[] signed = signature.sign();
    signature.initVerify(tls.chain().get(0).getPublicKey());
    return signature.verify(signed);
  }
}
