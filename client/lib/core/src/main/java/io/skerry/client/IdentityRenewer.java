package io.skerry.client;

import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.auth.SiteLogins;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// Renews the certificate file of a user or administrator once it is a week old, so that a device
/// can be offline for 83 of the certificate's 90 days. All clients that use the file switch to the
/// new certificate within seconds. Does nothing for a configuration without identity files, such as
/// one with an access token. Thread-safe.
///
/// Every open [Skerry] client runs one, which starts after a few seconds and logs its warnings. The
/// key stays the same and the file is replaced atomically, so several processes may renew one
/// identity at the same time.
public final class IdentityRenewer implements AutoCloseable {
  private static final Duration RENEWAL_AGE = Duration.ofDays(7);
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(10);

  /// One entry for each renewer from [#start] and each renewal in progress. Otherwise, warnings
  /// would appear twice, and the client of a slow renewal would start another renewal.
  private static final List<IdentityFiles> CLAIMS = new CopyOnWriteArrayList<>();

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "skerry-identity-renewer");
        thread.setDaemon(true);
        return thread;
      });

  /// This renewer's entry in [#CLAIMS], until it is closed.
  private final AtomicReference<Optional<IdentityFiles>> claim;

  /// Accessed only by the timer thread.
  private String lastWarning = "";

  private IdentityRenewer(Optional<IdentityFiles> files) {
    claim = new AtomicReference<>(files);
    files.ifPresent(CLAIMS::add);
  }

  /// Calls [#renewIfDue] on a background thread, now and every ten minutes, until closed.
  /// Meanwhile, the clients in this JVM leave the identity to it.
  ///
  /// @param warnings receives each new failure on that thread, except an unreachable cluster
  public static IdentityRenewer start(ClientConfig config, Consumer<String> warnings) {
    IdentityRenewer renewer = new IdentityRenewer(config.identityFiles());
    return renewer.schedule(Duration.ZERO, () -> renewer.check(config, warnings));
  }

  /// Like [#start], but begins after a delay, and does nothing while another caller in this JVM is
  /// responsible for the identity.
  public static IdentityRenewer startFallback(
      ClientConfig config, Duration delay, Consumer<String> warnings) {
    IdentityRenewer renewer = new IdentityRenewer(Optional.empty());
    return renewer.schedule(
        delay,
        () -> {
          if (config.identityFiles().filter(CLAIMS::contains).isEmpty()) {
            renewer.check(config, warnings);
          }
        });
  }

  private IdentityRenewer schedule(Duration delay, Runnable task) {
    ScheduledFuture<?> unused =
        timer.scheduleWithFixedDelay(
            task, delay.toMillis(), CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    return this;
  }

  private void check(ClientConfig config, Consumer<String> warnings) {
    try {
      renewIfDue(config);
      lastWarning = "";
    } catch (IOException | RuntimeException e) { // throwing would cancel the periodic task
      boolean offline =
          e instanceof SkerryException failure && failure.errorCode() == ErrorCode.UNAVAILABLE;
      String warning = "cannot renew the certificate: " + e.getMessage();
      if (!offline && !timer.isShutdown() && !warning.equals(lastWarning)) {
        lastWarning = warning;
        warnings.accept(warning);
      }
    }
  }

  /// Renews the certificate if it is due; otherwise only reads the file. Blocks for at most the
  /// call timeout. A failure leaves the identity unchanged.
  ///
  /// @return whether this call replaced the file
  /// @throws SkerryException UNAUTHENTICATED if the certificate has expired or was revoked;
  ///   UNAVAILABLE if the cluster is unreachable
  /// @throws IOException if the file cannot be read or replaced
  public static boolean renewIfDue(ClientConfig config) throws IOException {
    if (config.login().isPresent() || config.identityFiles().isEmpty()) {
      return false;
    }
    // A mirror partner accepts the device without a current certificate.
    if (config.locationFile().filter(SiteLogins::isHomeSilent).isPresent()) {
      return false;
    }
    IdentityFiles files = config.identityFiles().get();
    try {
      String text = SavedText.read(files.certificate());
      Instant issued = Pem.certificates(text).get(0).getNotBefore().toInstant();
      if (Instant.now().isBefore(issued.plus(RENEWAL_AGE))) {
        return false;
      }
      return renew(config, files);
    } catch (GeneralSecurityException e) {
      throw new IOException(files.certificate() + ": " + e.getMessage(), e);
    } catch (FileSystemException e) {
      throw new IOException(
          files.certificate() + " must be readable and in a writable directory", e);
    }
  }

  /// Uses its own connection, because a running client may not have loaded these credentials yet.
  private static boolean renew(ClientConfig config, IdentityFiles files)
      throws IOException, GeneralSecurityException {
    MutualTls tls = files.read();
    CLAIMS.add(files);
    try (Skerry client =
        Skerry.connect(
            ClientConfig.of(config.cluster(), config.servers(), tls)
                .withIdentityFiles(files)
                .withoutFollowingMirrors()
                .withLeaderHints(config.leaderHints())
                .withCallTimeout(config.callTimeout()))) {
      return files.update(tls, Pem.certificates(client.cluster().renewCertificate()), tls.trust());
    } finally {
      CLAIMS.remove(files);
    }
  }

  /// Stops renewing, without waiting for an attempt in progress.
  @Override
  public void close() {
    timer.shutdownNow();
    claim.getAndSet(Optional.empty()).ifPresent(CLAIMS::remove);
  }
}
