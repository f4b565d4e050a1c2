package io.skerry.metadata.command.identity;

import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/// The lifetime of browser sessions. A user's ends after 30 days without use, because a person who
/// has only a browser would need a new invitation. A privileged one ends 12 hours after the
/// sign-in.
public final class BrowserSessions {
  /// Per user. Every metadata server holds all sessions in memory.
  static final int MAX_SESSIONS = 50;

  static final Duration IDLE_LIFETIME = Duration.ofDays(30);
  private static final Duration PRIVILEGED_LIFETIME = Duration.ofHours(12);
  private static final Duration EXTENSION_INTERVAL = Duration.ofDays(1);

  private BrowserSessions() {}

  /// Stores a new session. Deletes the user's expired ones and, at the limit, the one that has been
  /// unused for longest.
  static void store(Overlay state, Credential session) {
    long now = session.createdAtMillis();
    List<Credential> others =
        state.scanAll(Credential.of(CredentialKind.SESSION, session.name())).stream()
            .sorted(Comparator.comparingLong(Credential::expiresAtMillis).reversed())
            .toList();
    state.put(session);
    if (others.size() < MAX_SESSIONS && others.stream().allMatch(it -> it.isValidAt(now))) {
      return;
    }
    CredentialTree tree = new CredentialTree(state);
    for (int i = 0; i < others.size(); i++) {
      // The row may have got another creator in an earlier iteration.
      Credential other = state.get(others.get(i).key()).orElseThrow();
      if (!other.isValidAt(now)) {
        tree.expire(state, other);
      } else if (i >= MAX_SESSIONS - 1) {
        tree.end(state, CredentialTree.signOut(other), now);
      }
    }
  }

  /// Returns a session that begins now.
  ///
  /// @param hash SHA-256 of the secret, in hex
  static Credential row(
      Role role, String user, String hash, CredentialTerms terms, long nowMillis) {
    long expires = nowMillis + (role == Role.USER ? IDLE_LIFETIME : PRIVILEGED_LIFETIME).toMillis();
    return new Credential(
        Credential.idOf(hash), role, user, nowMillis, expires, terms, new Credential.Session(hash));
  }

  /// Returns whether [ExtendSession] should record a use of a valid session.
  public static boolean isExtensionDue(Credential session, long nowMillis) {
    return session.role() == Role.USER
        && session.expiresAtMillis() - nowMillis
            < IDLE_LIFETIME.minus(EXTENSION_INTERVAL).toMillis();
  }
}
