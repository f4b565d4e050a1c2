package io.skerry.client.internal;

import com.google.protobuf.ByteString;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.IssuedCertificate;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// Holds the key for the certificates that a gateway obtains for its users. Thread-safe.
final class GatewayCertificates {
  /// The pause after a failed renewal.
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final KeyPair keyPair = newKeyPair();
  private final ChannelPool channels;
  private final Function<Supplier<MutualTls>, Skerry> connector;

  /// @param trustId the CAs that the gateway trusted when the certificate was requested
  /// @param renewAtNanos by [SuspendAwareClock]
  record Certificate(MutualTls tls, String trustId, long renewAtNanos) {
    boolean isStale() {
      return SuspendAwareClock.nanos() - renewAtNanos >= 0;
    }
  }

  /// Obtains a certificate from the root group's leader.
  interface Source {
    Certificate get() throws SkerryException;
  }

  /// @param connector creates a client that polls the supplier for its current certificate
  GatewayCertificates(ChannelPool channels, Function<Supplier<MutualTls>, Skerry> connector) {
    this.channels = channels;
    this.connector = connector;
  }

  private static KeyPair newKeyPair() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support P-256", e);
    }
  }

  ByteString publicKey() {
    return ByteString.copyFrom(keyPair.getPublic().getEncoded());
  }

  /// Returns the value for [#parse]; read it before the request.
  String trustId() {
    return channels.tls().trustId();
  }

  Certificate parse(IssuedCertificate issued, String trustId) throws SkerryException {
    try {
      MutualTls tls =
          new MutualTls(
              keyPair.getPrivate(),
              Pem.certificates(issued.getChain()),
              TrustBundle.parse(issued.getCaCertificates()));
      long halfLife = TimeUnit.MILLISECONDS.toNanos(issued.getTtlMillis()) / 2;
      return new Certificate(tls, trustId, SuspendAwareClock.nanos() + halfLife);
    } catch (GeneralSecurityException e) {
      throw new SkerryException(
          ErrorCode.INTERNAL, "", "the server sent an invalid certificate: " + e.getMessage(), e);
    }
  }

  boolean isDue(Certificate certificate) {
    return certificate.isStale() || !certificate.trustId().equals(trustId());
  }

  /// Creates a client that replaces its certificate when that is due.
  Skerry connect(Certificate first, Source renewals) {
    return connector.apply(new Renewal(first, renewals));
  }

  private final class Renewal implements Supplier<MutualTls> {
    private final Source source;
    private Certificate current;
    private long retryAtNanos = System.nanoTime();

    Renewal(Certificate first, Source source) {
      this.current = first;
      this.source = source;
    }

    @Override
    public synchronized MutualTls get() {
      if (isDue(current) && System.nanoTime() - retryAtNanos >= 0) {
        try {
          current = source.get();
        } catch (SkerryException e) {
          // Not reported here: calls fail with the server's error once the certificate is rejected.
          retryAtNanos = System.nanoTime() + RETRY_NANOS;
        }
      }
      return current.tls();
    }
  }
}
