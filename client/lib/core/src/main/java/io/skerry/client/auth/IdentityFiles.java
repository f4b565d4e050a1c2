package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.location.LocationFile;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.FileReplacement;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/// The PEM files of an identity, as written by `skerry join`.
///
/// @param certificate the certificate chain
/// @param key the private key
/// @param ca the cluster's CA certificate
public record IdentityFiles(Path certificate, Path key, Path ca) {
  /// Returns the files with their default names in a directory.
  public static IdentityFiles in(Path dir) {
    return new IdentityFiles(
        dir.resolve("certificate.pem"), dir.resolve("key.pem"), dir.resolve("authority.pem"));
  }

  /// Returns the file in which clients keep the mirror partners that this identity has learned.
  public Path locations() {
    return certificate.resolveSibling(certificate.getFileName() + ".locations");
  }

  /// Returns whether the identity knows a mirror partner. Those accept its key even after its
  /// certificate has expired.
  public boolean hasPartners() {
    return new LocationFile(locations()).read().sites().size() > 1;
  }

  /// Returns a source that rereads the files on each call and switches to a new certificate if it
  /// is valid and names the same principal. The source is not thread-safe.
  ///
  /// @param initial the credentials in use now
  public Supplier<MutualTls> reloading(MutualTls initial) {
    return new IdentityReloader(this, initial)::reload;
  }

  /// Loads the credentials.
  ///
  /// @throws SkerryException UNAUTHENTICATED if a file cannot be read
  /// @throws GeneralSecurityException if a file is not valid PEM
  public MutualTls read() throws SkerryException, GeneralSecurityException {
    List<X509Certificate> chain = Pem.certificates(readFile(certificate));
    return new MutualTls(Pem.privateKey(readFile(key)), chain, TrustBundle.parse(readFile(ca)));
  }

  /// Stores a renewed certificate chain and the CAs to trust. Each file is replaced atomically, and
  /// the identity is usable after every step.
  ///
  /// @param current the credentials for which the renewal was requested
  /// @return false if another process has changed the files since they contained `current`
  /// @throws GeneralSecurityException if the chain is not a valid renewal of `current`
  /// @throws IOException if a file cannot be replaced
  public boolean update(MutualTls current, List<X509Certificate> chain, TrustBundle trust)
      throws IOException, GeneralSecurityException {
    if (!trust.mayReplace(current.trust()) || !trust.trusts(chain)) {
      throw new GeneralSecurityException("the new certificate is from an unknown CA");
    }
    if (!chain.get(0).getPublicKey().equals(current.chain().get(0).getPublicKey())) {
      throw new GeneralSecurityException("the new certificate is for another key");
    }
    if (chain.get(0).getNotBefore().toInstant().isAfter(Instant.now())) {
      throw new GeneralSecurityException("the new certificate is not valid yet; check the clock");
    }
    return (trust.equals(current.trust())
            || replace(ca.toRealPath(), current.trust().certificates(), trust.pem()))
        && replace(certificate.toRealPath(), current.chain(), Pem.encode(chain));
  }

  private static boolean replace(Path file, List<X509Certificate> expected, String next)
      throws IOException, GeneralSecurityException {
    // The file must stay readable for its owner if root renews it.
    try (FileReplacement replacement = FileReplacement.begin(file, FileProtection.UNCHANGED)) {
      replacement.write(next.getBytes(StandardCharsets.UTF_8));
      replacement.channel().force(true); // now, to keep the time between check and commit short
      if (!Pem.certificates(SavedText.read(file)).equals(expected)) {
        return false;
      }
      replacement.commit();
      return true;
    }
  }

  static String readFile(Path file) throws SkerryException {
    try {
      return SavedText.read(file);
    } catch (IOException e) {
      throw new SkerryException(
          ErrorCode.UNAUTHENTICATED, "", "cannot read the identity file " + file, e);
    }
  }
}
