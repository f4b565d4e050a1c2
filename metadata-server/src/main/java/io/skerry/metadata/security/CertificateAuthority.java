package io.skerry.metadata.security;

import io.skerry.metadata.model.account.Credential;
import io.skerry.transport.auth.Revocations;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.PresentedCredential;
import io.skerry.transport.security.ServerNames;
import io.skerry.transport.security.TrustBundle;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/// The cluster's built-in CA, which signs the certificates of all servers, users and applications.
/// A certificate carries the subject's identity as a URI. Server certificates also carry the DNS
/// names that clients verify.
public final class CertificateAuthority {
  /// Lifetime of the CA certificate, chosen to outlast the cluster.
  static final Duration CA_VALIDITY = Duration.ofDays(20 * 365L);

  /// Server certificates are renewed automatically or by joining again.
  static final Duration SERVER_VALIDITY = Duration.ofDays(365);

  /// Shorter than for servers, because users change more often.
  public static final Duration USER_VALIDITY = Credential.Device.CERTIFICATE_TTL;

  /// The CA uses RSA because short-lived clients verify certificates before the JIT has warmed up.
  /// An RSA signature then takes a few milliseconds, and P-256 several hundred (ADR 0023).
  private static final int CA_KEY_BITS = 3072;

  /// The subject alternative name types that denote hosts.
  private static final Set<Integer> HOST_KINDS = Set.of(GeneralName.dNSName, GeneralName.iPAddress);

  private static final Pattern NUMBERS = Pattern.compile("[\\d.]+");
  private static final Pattern LABEL = Pattern.compile("[a-z0-9][a-z0-9-]{0,62}");
  private static final Pattern DNS =
      Pattern.compile("(?=.{1,253}$)[A-Za-z0-9_]([A-Za-z0-9_-]{0,62})(\\.[A-Za-z0-9_-]{1,63})*");

  private static final Pattern RESERVED =
      Pattern.compile("(.*\\.)?skerry", Pattern.CASE_INSENSITIVE);

  private static final String STATEMENT_ALGORITHM = "SHA256withRSA";

  /// No certificate starts like this, so the signature of a statement cannot serve as one's.
  private static final byte[] STATEMENT_PREFIX =
      "skerry-statement-v1\n".getBytes(StandardCharsets.US_ASCII);

  private final PrivateKey key;
  private final X509Certificate certificate;

  private final CaCertificates certificates;

  public CertificateAuthority(PrivateKey key, X509Certificate certificate) {
    this(key, new CaCertificates(certificate));
  }

  CertificateAuthority(PrivateKey key, CaCertificates certificates) {
    this.key = key;
    this.certificate = certificates.trust().newest();
    this.certificates = certificates;
  }

  /// The serial number, validity and credential of one certificate.
  ///
  /// @param until empty for the default of the role
  public record Issuance(
      BigInteger serial,
      Instant issuedAt,
      Optional<Instant> until,
      Optional<PresentedCredential> credential) {
    /// @param digest at least 16 pseudorandom bytes, from which the serial number is derived
    public Issuance(byte[] digest, Instant issuedAt, Optional<PresentedCredential> device) {
      this(
          new BigInteger(1, Arrays.copyOf(digest, 16)).clearBit(127).add(BigInteger.ONE),
          issuedAt,
          Optional.empty(),
          device);
    }

    /// Creates the parameters of a renewable certificate, with a random serial number.
    public static Issuance renewable(Instant issuedAt, Optional<PresentedCredential> device) {
      return new Issuance(CertificateAuthority.serial(), issuedAt, Optional.empty(), device);
    }

    /// Creates the parameters of a certificate for an access token or an S3 key.
    public static Issuance shortLived(
        Instant issuedAt, Instant until, PresentedCredential credential) {
      return new Issuance(
          CertificateAuthority.serial(), issuedAt, Optional.of(until), Optional.of(credential));
    }
  }

  /// Creates a self-signed RSA CA.
  public static CertificateAuthority create(String cluster, Instant now)
      throws GeneralSecurityException {
    return create(cluster, 1, now);
  }

  private static CertificateAuthority create(String cluster, int version, Instant now)
      throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(CA_KEY_BITS);
    KeyPair pair = generator.generateKeyPair();
    X500Principal name =
        new X500Principal(
            encoded(
                name("Skerry authority of " + cluster).addRDN(BCStyle.OU, "version " + version)));
    X509Certificate certificate =
        sign(caCertificate(name, name, pair.getPublic(), now), pair.getPrivate());
    return new CertificateAuthority(pair.getPrivate(), new CaCertificates(certificate));
  }

  /// Creates the next CA and cross-signs it, so that peers that know only this CA accept its
  /// certificates.
  public CertificateAuthority successor(String cluster, Instant now)
      throws GeneralSecurityException {
    CertificateAuthority next = create(cluster, trust().version() + 1, now);
    X509Certificate cross =
        sign(
            caCertificate(
                certificate.getSubjectX500Principal(),
                next.certificate.getSubjectX500Principal(),
                next.certificate.getPublicKey(),
                now),
            key);
    return new CertificateAuthority(
        next.key,
        new CaCertificates(
            new TrustBundle(List.of(next.certificate, certificate)), Optional.of(cross)));
  }

  private static X509v3CertificateBuilder caCertificate(
      X500Principal issuer, X500Principal subject, PublicKey key, Instant now)
      throws GeneralSecurityException {
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            serial(),
            Date.from(now.minus(Revocations.BACKDATING)),
            Date.from(now.plus(CA_VALIDITY)),
            subject,
            key);
    try {
      int intermediates = issuer.equals(subject) ? 1 : 0;
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(intermediates));
      builder.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      builder.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    } catch (IOException e) {
      throw new GeneralSecurityException("cannot encode the CA certificate's extensions", e);
    }
    return builder;
  }

  /// Generates a P-256 key pair, the type used for all certificates except the CA's.
  public static KeyPair newKeyPair() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  public X509Certificate certificate() {
    return certificate;
  }

  public CaCertificates certificates() {
    return certificates;
  }

  public TrustBundle trust() {
    return certificates.trust();
  }

  /// Returns the PEM chain that the holder of a certificate from this CA presents.
  public String chain(X509Certificate leaf) {
    return Pem.encode(Stream.concat(Stream.of(leaf), certificates.cross().stream()).toList());
  }

  /// Signs a statement for a mirror partner.
  public byte[] signStatement(byte[] body) throws GeneralSecurityException {
    Signature signature = Signature.getInstance(STATEMENT_ALGORITHM);
    signature.initSign(key);
    signature.update(STATEMENT_PREFIX);
    signature.update(body);
    return signature.sign();
  }

  /// Returns whether a CA made this result of [#signStatement].
  public static boolean hasSigned(X509Certificate ca, byte[] body, byte[] signed)
      throws GeneralSecurityException {
    Signature signature = Signature.getInstance(STATEMENT_ALGORITHM);
    signature.initVerify(ca.getPublicKey());
    signature.update(STATEMENT_PREFIX);
    signature.update(body);
    return signature.verify(signed);
  }

  /// Returns the private key in PKCS #8 format. Use only for wrapping.
  public byte[] encodedKey() {
    return key.getEncoded();
  }

  /// Issues a certificate with a random serial number.
  ///
  /// @param hosts the DNS names and IP addresses of a server; ignored for users
  /// @throws IllegalArgumentException if a host is neither a DNS name nor an IP address
  public X509Certificate issue(
      PeerIdentity identity, PublicKey subjectKey, List<String> hosts, Instant now)
      throws GeneralSecurityException {
    return issue(identity, subjectKey, hosts, Issuance.renewable(now, Optional.empty()));
  }

  /// Issues a certificate with the given serial number and issue time.
  ///
  /// @param hosts the DNS names and IP addresses of a server; ignored for users
  /// @throws IllegalArgumentException if a host is neither a DNS name nor an IP address
  public X509Certificate issue(
      PeerIdentity identity, PublicKey subjectKey, List<String> hosts, Issuance issuance)
      throws GeneralSecurityException {
    boolean server = identity.role().isServer();
    Duration validity = server ? SERVER_VALIDITY : USER_VALIDITY;
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            certificate,
            issuance.serial(),
            Date.from(issuance.issuedAt().minus(Revocations.BACKDATING)),
            Date.from(issuance.until().orElse(issuance.issuedAt().plus(validity))),
            new X500Principal(encoded(name(identity.name() + ' ' + identity.role().label()))),
            subjectKey);
    try {
      JcaX509ExtensionUtils extensions = new JcaX509ExtensionUtils();
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      builder.addExtension(Extension.extendedKeyUsage, false, usage(server));
      builder.addExtension(
          Extension.subjectAlternativeName, false, alternativeNames(identity, hosts, issuance));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          extensions.createAuthorityKeyIdentifier(certificate.getPublicKey()));
      builder.addExtension(
          Extension.subjectKeyIdentifier, false, extensions.createSubjectKeyIdentifier(subjectKey));
    } catch (IOException e) {
      throw new GeneralSecurityException("cannot encode the certificate's extensions", e);
    }
    return sign(builder, key);
  }

  /// Reissues a server certificate with the same identity, key and hosts and a new validity period.
  ///
  /// @throws GeneralSecurityException if it is not a server certificate issued by this CA
  public X509Certificate renew(X509Certificate current, Instant now)
      throws GeneralSecurityException {
    current.verify(certificate.getPublicKey());
    PeerIdentity identity =
        PeerIdentity.of(current)
            .filter(it -> it.role().isServer())
            .orElseThrow(() -> new GeneralSecurityException("not a server certificate"));
    return issue(identity, current.getPublicKey(), hosts(current), now);
  }

  /// Returns the hosts for which a certificate was issued.
  public static List<String> hosts(X509Certificate certificate) throws GeneralSecurityException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    return (names == null ? List.<List<?>>of() : names)
        .stream()
            .filter(name -> name.get(1) instanceof String)
            .filter(name -> HOST_KINDS.contains(name.get(0)))
            .map(name -> String.valueOf(name.get(1)))
            .filter(CertificateAuthority::isAllowedHost) // skips the reserved names
            .toList();
  }

  /// Returns whether a requester may have this host in its certificate. Names that identify a role
  /// or node are reserved, because they would let a storage node impersonate a metadata server.
  public static boolean isAllowedHost(String text) {
    return IPAddress.isValid(text)
        || (DNS.matcher(text).matches()
            && !NUMBERS.matcher(text).matches()
            && !RESERVED.matcher(text).matches());
  }

  /// Returns whether the text is valid as a cluster or server name, which is used as a DNS label.
  public static boolean isValidLabel(String text) {
    return LABEL.matcher(text).matches();
  }

  private static ExtendedKeyUsage usage(boolean server) {
    return server
        ? new ExtendedKeyUsage(
            new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth})
        : new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);
  }

  private static GeneralNames alternativeNames(
      PeerIdentity identity, List<String> hosts, Issuance issuance) {
    List<GeneralName> names = new ArrayList<>();
    names.add(new GeneralName(GeneralName.uniformResourceIdentifier, identity.uri()));
    issuance
        .credential()
        .map(identity::uri)
        .ifPresent(uri -> names.add(new GeneralName(GeneralName.uniformResourceIdentifier, uri)));
    if (identity.role().isServer()) {
      names.add(new GeneralName(GeneralName.dNSName, ServerNames.ofRole(identity.role())));
      names.add(
          new GeneralName(
              GeneralName.dNSName, ServerNames.ofNode(identity.role(), identity.name())));
      for (String host : hosts) {
        if (!isAllowedHost(host)) {
          throw new IllegalArgumentException(
              "\"" + host + "\" is not a valid host name or IP address");
        }
        names.add(
            new GeneralName(
                IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host));
      }
    }
    return new GeneralNames(names.toArray(GeneralName[]::new));
  }

  private static X500NameBuilder name(String commonName) {
    return new X500NameBuilder(BCStyle.INSTANCE)
        .addRDN(BCStyle.O, "Skerry")
        .addRDN(BCStyle.CN, commonName.substring(0, Math.min(64, commonName.length())));
  }

  private static byte[] encoded(X500NameBuilder name) throws GeneralSecurityException {
    try {
      return name.build().getEncoded();
    } catch (IOException e) {
      throw new GeneralSecurityException("cannot encode a name", e);
    }
  }

  private static BigInteger serial() {
    return new BigInteger(127, new SecureRandom()).add(BigInteger.ONE);
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
      throws GeneralSecurityException {
    String signature = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(builder.build(new JcaContentSignerBuilder(signature).build(key)));
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException("cannot sign with " + signature, e);
    }
  }
}
