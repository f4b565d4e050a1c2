package io.skerry.web;

import io.skerry.proto.files.SavedText;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.ssl.X509;

/// The certificate chain and key that a server presents to its clients. Immutable.
public final class ServerCertificate {
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([^-]+)-----");

  private final KeyStore keyStore;
  private final X509 names;
  private final List<X509Certificate> chain;
  private final Path certificateFile;
  private final Path keyFile;

  private ServerCertificate(
      List<X509Certificate> chain, PrivateKey key, Path certificateFile, Path keyFile)
      throws GeneralSecurityException, IOException {
    this.chain = chain;
    this.certificateFile = certificateFile;
    this.keyFile = keyFile;
    keyStore = KeyStore.getInstance("PKCS12");
    keyStore.load(null, null);
    keyStore.setKeyEntry("server", key, new char[0], chain.toArray(X509Certificate[]::new));
    names = new X509("server", chain.getFirst());
  }

  /// Reads a PEM certificate chain and its unencrypted RSA or EC key.
  ///
  /// @throws IOException if a file is unreadable or invalid, or the two do not belong together
  public static ServerCertificate read(Path certificateFile, Path keyFile) throws IOException {
    List<X509Certificate> chain;
    try {
      chain = Pem.certificates(SavedText.read(certificateFile));
    } catch (GeneralSecurityException e) {
      throw new IOException(certificateFile + ": not a PEM certificate", e);
    }
    Matcher pem = KEY.matcher(SavedText.read(keyFile));
    if (!pem.find()) {
      throw new IOException(
          keyFile + ": not an unencrypted PEM key; convert it with: openssl pkey -in FILE");
    }
    try {
      return new ServerCertificate(chain, keyOf(chain.getFirst(), pem), certificateFile, keyFile);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(keyFile + ": not the RSA or EC key of " + certificateFile, e);
    }
  }

  private static PrivateKey keyOf(X509Certificate certificate, Matcher pem)
      throws GeneralSecurityException, IOException {
    String algorithm = certificate.getPublicKey().getAlgorithm();
    byte[] der = Base64.getMimeDecoder().decode(pem.group(2));
    if (!pem.group(1).isEmpty()) {
      der = toPkcs8(der, certificate);
    }
    PrivateKey key =
        KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
    Signature signature =
        Signature.getInstance(algorithm.equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
    signature.initSign(key);
    byte[] proof = signature.sign();
    signature.initVerify(certificate.getPublicKey());
    if (!signature.verify(proof)) {
      throw new GeneralSecurityException("the public keys differ");
    }
    return key;
  }

  /// Wraps a PKCS #1 or SEC 1 key, as cert-manager writes them.
  private static byte[] toPkcs8(byte[] key, X509Certificate certificate) throws IOException {
    var publicKey = SubjectPublicKeyInfo.getInstance(certificate.getPublicKey().getEncoded());
    return new PrivateKeyInfo(publicKey.getAlgorithm(), key).getEncoded();
  }

  /// Returns the end of the certificate's validity.
  public Instant expiresAt() {
    return chain.getFirst().getNotAfter().toInstant();
  }

  /// Reads the files again, and returns their certificate if it is another one.
  Optional<ServerCertificate> renewed() throws IOException {
    return Optional.of(read(certificateFile, keyFile)).filter(it -> !it.chain.equals(chain));
  }

  /// Returns the SHA-256 hash of the server's own certificate, in hexadecimal.
  public String fingerprint() {
    return JoinToken.fingerprint(chain.getFirst());
  }

  KeyStore keyStore() {
    return keyStore;
  }

  boolean covers(String host) {
    return names.matches(host);
  }

  /// Returns `preferred` if the certificate covers it, and otherwise the first name that it covers.
  String hostFor(String preferred) {
    return covers(preferred) ? preferred : firstName().orElse(preferred);
  }

  /// Unlike Jetty's list of hosts, this keeps the certificate's order and includes addresses.
  private Optional<String> firstName() {
    try {
      return Stream.ofNullable(chain.getFirst().getSubjectAlternativeNames())
          .flatMap(Collection::stream)
          .map(it -> String.valueOf(it.get(1)))
          .filter(it -> !it.startsWith("*") && covers(it))
          .findFirst()
          .or(() -> names.getHosts().stream().findFirst());
    } catch (CertificateParsingException e) {
      return Optional.empty();
    }
  }

  SslContextFactory.Server contextFactory() {
    SslContextFactory.Server factory = new SslContextFactory.Server();
    factory.setKeyStore(keyStore);
    factory.setKeyStorePassword("");
    return factory;
  }
}
