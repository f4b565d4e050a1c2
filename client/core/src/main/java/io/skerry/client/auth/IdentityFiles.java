package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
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
    return new MutualTls(
        Pem.privateKey(readFile(key)), chain, Pem.certificates(readFile(ca)).get(0));
  }

  static String readFile(Path file) throws SkerryException {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new SkerryException(
          ErrorCode.UNAUTHENTICATED, "", "cannot read the identity file " + file, e);
    }
  }
}
