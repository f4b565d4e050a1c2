package io.skerry.console.http;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.Optional;

/// Random 256-bit tokens that expire, each with a value. At capacity, a new token replaces the
/// oldest. Thread-safe.
final class TokenStore<T> {
  static final int MAX_TOKENS = 256;
  private static final SecureRandom RANDOM = new SecureRandom();

  private record Entry<T>(String token, T value, Instant expiresAt) {
    boolean matches(String presented) {
      return MessageDigest.isEqual(
          token.getBytes(StandardCharsets.UTF_8), presented.getBytes(StandardCharsets.UTF_8));
    }
  }

  private final Deque<Entry<T>> entries = new ArrayDeque<>();
  private final Duration lifetime;
  private final InstantSource clock;

  TokenStore(Duration lifetime, InstantSource clock) {
    this.lifetime = lifetime;
    this.clock = clock;
  }

  static String newToken() {
    byte[] secret = new byte[32];
    RANDOM.nextBytes(secret);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
  }

  synchronized String issue(T value) {
    String token = newToken();
    if (entries.size() == MAX_TOKENS) {
      entries.removeFirst();
    }
    entries.addLast(new Entry<>(token, value, clock.instant().plus(lifetime)));
    return token;
  }

  synchronized Optional<T> find(String token) {
    Instant now = clock.instant();
    entries.removeIf(entry -> !now.isBefore(entry.expiresAt()));
    return entries.stream().filter(entry -> entry.matches(token)).findAny().map(Entry::value);
  }

  /// Invalidates a token and returns its value if it was valid.
  synchronized Optional<T> take(String token) {
    Optional<T> value = find(token);
    entries.removeIf(entry -> entry.matches(token));
    return value;
  }
}
