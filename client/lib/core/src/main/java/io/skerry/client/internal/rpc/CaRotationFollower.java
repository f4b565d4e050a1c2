package io.skerry.client.internal.rpc;

import io.grpc.Deadline;
import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.RenewCertificateReply;
import io.skerry.proto.rpc.RenewCertificateRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Reloads a client's identity files, and updates them when the metadata servers announce other CAs
/// (ADR 0038). Thread-safe.
public final class CaRotationFollower {
  private static final long TIMEOUT_SECONDS = 5;

  /// Interval between the checks of an idle client, and between attempts that changed nothing.
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final ChannelPool channels;
  private final MetadataRouter router;
  private final IdentityFiles files;
  private final Supplier<MutualTls> reloader;
  private long checkedAtNanos = System.nanoTime();
  private String attemptedId = "";
  private String lastWarning = "";

  /// @param router must not renew certificates itself, because it is called during renewal
  public CaRotationFollower(ChannelPool channels, MetadataRouter router, IdentityFiles files) {
    this.channels = channels;
    this.router = router;
    this.files = files;
    this.reloader = files.reloading(channels.tls());
  }

  /// Returns whether the servers have announced CAs other than the client's.
  public boolean isBehind() {
    String announced = channels.trust().id();
    return !announced.isEmpty() && !announced.equals(channels.tls().trustId());
  }

  /// Switches the client to the newest credentials and returns them. Blocks for at most five
  /// seconds. Failures are logged and retried by a later call.
  public synchronized MutualTls refresh() {
    channels.setCredentials(reloader.get());
    String announced = channels.trust().id();
    long now = System.nanoTime();
    boolean due = now - checkedAtNanos > INTERVAL_NANOS;
    if (isBehind() && (due || !announced.equals(attemptedId))) {
      checkedAtNanos = now;
      attemptedId = announced;
      update();
      channels.setCredentials(reloader.get());
    } else if (due
        && !announced.isEmpty()
        && now - channels.trust().receivedAtNanos() > INTERVAL_NANOS) {
      checkedAtNanos = now;
      router.refreshFromAnyServer();
    }
    return channels.tls();
  }

  private void update() {
    MutualTls current = channels.tls();
    try {
      // Check first: the cluster counts this identity as moved once it has issued a certificate.
      for (Path file : List.of(files.certificate(), files.ca())) {
        if (!Files.isWritable(file.toRealPath().resolveSibling("."))) {
          throw new IOException("the directory of " + file + " is not writable");
        }
      }
      RenewCertificateReply reply =
          router.query(
              "",
              ClusterServiceGrpc.getRenewCertificateMethod(),
              RenewCertificateRequest.newBuilder().setOnlyIfRotated(true).build(),
              Deadline.after(TIMEOUT_SECONDS, TimeUnit.SECONDS));
      TrustBundle trust = TrustBundle.parse(reply.getCaCertificates());
      List<X509Certificate> chain =
          reply.getCertificate().isEmpty()
              ? trust.trim(current.chain())
              : Pem.certificates(reply.getCertificate());
      if (!files.update(current, chain, trust)) {
        attemptedId = "";
      }
    } catch (CallFailedException e) {
      if (e.code() == ErrorCode.UNAVAILABLE) {
        attemptedId = "";
      } else if (e.code() != ErrorCode.UNAUTHENTICATED) { // other calls report that
        warn(e);
      }
    } catch (IOException | GeneralSecurityException e) {
      warn(e);
    }
  }

  private void warn(Exception failure) {
    String warning = "cannot update this identity after a CA rotation: " + failure.getMessage();
    if (!warning.equals(lastWarning)) {
      lastWarning = warning;
      System.getLogger(CaRotationFollower.class.getName())
          .log(System.Logger.Level.WARNING, warning);
    }
  }
}
