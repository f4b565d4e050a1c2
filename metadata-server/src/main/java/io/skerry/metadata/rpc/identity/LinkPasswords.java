package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.security.LinkSecrets;
import io.skerry.proto.types.ErrorCode;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Hashes and verifies the passwords of share links, on the calling thread. Only the root group's
/// leader verifies them, so its limit on attempts applies to all consoles together. Thread-safe.
final class LinkPasswords {
  private static final int MIN_LENGTH = 8;
  private static final int MAX_LENGTH = 256;
  private static final int SALT_BYTES = 16;

  /// Well below the time after which a client retries, which would count a guess twice.
  private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(1);

  /// Keeps visitors from taking more than one of the leader's CPUs.
  private final Semaphore hashing = new Semaphore(1, /* fair= */ true);

  private final GuessLimiter attempts = new GuessLimiter();

  private final SecureRandom random = new SecureRandom();

  /// Returns the stored form of a new link's password.
  Credential.Link.Password protect(String secret, String password) {
    if (password.length() < MIN_LENGTH || password.length() > MAX_LENGTH) {
      throw RpcException.invalid(
          "a password must have " + MIN_LENGTH + " to " + MAX_LENGTH + " characters");
    }
    byte[] bytes = new byte[SALT_BYTES];
    random.nextBytes(bytes);
    String salt = HexFormat.of().formatHex(bytes);
    String pass = inTurn(() -> LinkSecrets.pass(secret, salt, password));
    return new Credential.Link.Password(salt, LinkSecrets.hash(pass));
  }

  /// Returns the pass if the password is correct. Attempts take turns, so parallel ones cannot
  /// exceed the limit.
  ///
  /// @throws RpcException `QUOTA_EXCEEDED` after too many wrong passwords
  Optional<String> verify(
      String link,
      Credential.Link.Password stored,
      String secret,
      String password,
      byte[] address) {
    return inTurn(() -> {
      if (!attempts.tryAcquire(link, address, System.nanoTime())) {
        throw new RpcException(
            ErrorCode.QUOTA_EXCEEDED, "too many wrong passwords for this link; wait a minute");
      }
      Optional<String> pass =
          Optional.of(password)
              .filter(it -> it.length() <= MAX_LENGTH)
              .map(it -> LinkSecrets.pass(secret, stored.salt(), it))
              .filter(it -> LinkSecrets.matches(it, stored.hash()));
      pass.ifPresent(_ -> attempts.release(link, address, System.nanoTime()));
      return pass;
    });
  }

  private <T> T inTurn(Supplier<T> work) {
    BlockingPolicy.requireBlockingThread();
    try {
      if (!hashing.tryAcquire(QUEUE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new RpcException(ErrorCode.BUSY, "too many passwords are being checked");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RpcException.stopping();
    }
    try {
      return work.get();
    } finally {
      hashing.release();
    }
  }
}
