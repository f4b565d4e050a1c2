package io.skerry.client.internal.transport;

import io.skerry.proto.types.Role;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.ServerNames;
import io.skerry.transport.security.TrustBundle;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// Trusts only metadata servers certified by the CA with a token's fingerprint. The check runs
/// during the handshake, before the token's secret is sent.
final class PinnedCaVerifier extends X509ExtendedTrustManager {
  private static final int DNS_NAME = 2;

  private final String fingerprint;

  PinnedCaVerifier(String fingerprint) {
    this.fingerprint = fingerprint;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    if (chain.length < 2) {
      throw new CertificateException("the server did not present the cluster's CA certificate");
    }
    X509Certificate leaf = chain[0];
    X509Certificate ca =
        Stream.of(chain)
            .filter(it -> JoinToken.fingerprint(it).equals(fingerprint))
            .findFirst()
            .orElseThrow(() ->
                new CertificateException(
                    "the server belongs to another cluster, or the token predates"
                        + " a CA rotation: its CA does not match the token"));
    if (!new TrustBundle(List.of(ca)).trusts(List.of(chain))) {
      throw new CertificateException("the server's certificate is not signed by the cluster's CA");
    }
    leaf.checkValidity();
    ca.checkValidity();
    if (ca.getBasicConstraints() < 0 || !isMetadataServer(leaf)) {
      throw new CertificateException("the server is not a metadata server of the cluster");
    }
  }

  private static boolean isMetadataServer(X509Certificate leaf) throws CertificateParsingException {
    Collection<List<?>> names = leaf.getSubjectAlternativeNames();
    String expected = ServerNames.ofRole(Role.METADATA);
    return names != null
        && names.stream().anyMatch(n -> n.get(0).equals(DNS_NAME) && expected.equals(n.get(1)));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("client certificate verification is not supported");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
