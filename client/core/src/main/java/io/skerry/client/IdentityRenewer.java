package io.skerry.client;

import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Renews the certificate file of a user or administrator once it is a week old, so that a device
/// can be offline for 83 of the certificate's 90 days. All clients that use the file switch to the
/// new certificate within seconds. Does nothing for a configuration without identity files, such as
/// one with an access token. Thread-safe.
///
/// The key stays the same and the file is replaced atomically, so several processes may renew one
/// identity at the same time.
public final class IdentityRenewer implements AutoCloseable {
  private static final Duration RENEWAL_AGE = Duration.ofDays(7);
  private static final long CHECK_MINUTES = 10;

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread thread = new Thread(task, "skerry-identity-renewer");
            thread.setDaemon(true);
            return thread;
          });

  /// Accessed only by the timer thread.
  private String lastWarning = "";

  private IdentityRenewer() {}

  /// Calls [#renewIfDue] on a background thread, now and every ten minutes, until closed.
  ///
  /// @param warnings receives each new failure on that thread, except an unreachable cluster
  public static IdentityRenewer start(ClientConfig config, Consumer<String> warnings) {
    IdentityRenewer renewer = new IdentityRenewer();
    ScheduledFuture<?> unused =
        renewer.timer.scheduleWithFixedDelay(
            () -> renewer.check(config, warnings), 0, CHECK_MINUTES, TimeUnit.MINUTES);
    return renewer;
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
    IdentityFiles files = config.identityFiles().get();
    try {
      String text = Files.readString(files.certificate());
      Instant issued = Pem.certificates(text).get(0).getNotBefore().toInstant();
      if (Instant.now().isBefore(issued.plus(RENEWAL_AGE))) {
        return false;
      }
      return replace(files.certificate().toRealPath(), text, request(config, files.read()));
    } catch (GeneralSecurityException e) {
      throw new IOException(files.certificate() + ": " + e.getMessage(), e);
    } catch (FileSystemException e) {
      throw new IOException(
          files.certificate() + " must be readable and in a writable directory", e);
    }
  }

  /// Uses its own connection, because a running client may not have loaded these credentials yet.
  private static String request(ClientConfig config, MutualTls tls)
      throws SkerryException, GeneralSecurityException {
    try (Skerry client =
        Skerry.connect(
            ClientConfig.of(config.cluster(), config.servers(), tls)
                .withLeaderHints(config.leaderHints())
                .withCallTimeout(config.callTimeout()))) {
      String pem = client.cluster().renewCertificate();
      X509Certificate renewed = Pem.certificates(pem).get(0);
      renewed.verify(tls.ca().getPublicKey());
      if (!renewed.getPublicKey().equals(tls.chain().get(0).getPublicKey())) {
        throw new GeneralSecurityException("the new certificate is for another key");
      }
      if (renewed.getNotBefore().toInstant().isAfter(Instant.now())) {
        throw new GeneralSecurityException("the new certificate is not valid yet; check the clock");
      }
      return pem;
    }
  }

  /// Replaces the file, unless another process has renewed it or joined again in the meantime.
  private static boolean replace(Path file, String expected, String next) throws IOException {
    Path temporary = Files.createTempFile(file.resolveSibling("."), ".certificate", ".tmp");
    try {
      Files.writeString(
          temporary,
          next,
          StandardOpenOption.WRITE,
          StandardOpenOption.SYNC,
          LinkOption.NOFOLLOW_LINKS);
      PosixFileAttributeView view =
          Files.getFileAttributeView(
              temporary, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
      if (view != null) {
        // The file must stay readable for its owner if root renews it.
        PosixFileAttributes old = Files.readAttributes(file, PosixFileAttributes.class);
        view.setPermissions(old.permissions());
        try {
          view.setOwner(old.owner());
          view.setGroup(old.group());
        } catch (FileSystemException e) {
          throw new IOException(file + ": cannot preserve its owner and group", e);
        }
      }
      if (!Files.readString(file).equals(expected)) {
        return false;
      }
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      return true;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /// Stops renewing, without waiting for an attempt in progress.
  @Override
  public void close() {
    timer.shutdownNow();
  }
}
