package io.skerry.metadata.command.identity;

import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialOrigin;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.RevocationHistory;
import io.skerry.metadata.model.account.RevokedCredential;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Logic shared by the commands that create and revoke credentials.
public final class CredentialRules {
  /// Maximum lifetime of a certificate issued for any credential but a device.
  public static final Duration MAX_CERTIFICATE_TTL = Duration.ofHours(1);

  /// For clock skew and for the one-second precision of certificate expiry.
  private static final Duration MARGIN = Duration.ofMinutes(10);

  private static final int MAX_SWEPT = 100;
  private static final int MAX_NOTE_LENGTH = 200;
  private static final int MAX_PATH_LENGTH = 1_024;

  private CredentialRules() {}

  /// Returns whether a description is safe to store and to print on a terminal.
  public static boolean isValidNote(String note) {
    return note.length() <= MAX_NOTE_LENGTH && note.chars().noneMatch(Character::isISOControl);
  }

  /// Validates the terms of a new credential or join token.
  static void requireValid(Overlay state, Caller caller, CredentialTerms terms)
      throws RejectedException {
    if (!isValidNote(terms.note())) {
      throw RejectedException.invalid(
          "A note is limited to one line of " + MAX_NOTE_LENGTH + " characters");
    }
    TokenScope scope = terms.scope();
    if (scope.isPrivileged()) {
      throw RejectedException.invalid("Only a workload binding can have a privilege");
    }
    if (scope.path().length() > MAX_PATH_LENGTH
        || (scope.directory() == 0 && !scope.path().isEmpty())) {
      throw RejectedException.invalid("The path of the scope is too long or has no directory");
    }
    if (scope.directory() < 0
        || scope.directory() > InodeId.MAX_NUMBER
        || (scope.directory() != 0 && scope.namespace().isEmpty())) {
      throw RejectedException.invalid(
          "A credential can be limited only to a directory of a namespace, not of a snapshot");
    }
    if (!scope.namespace().isEmpty()
        && state.scanAll(Namespace.all()).stream().noneMatch(it -> scope.covers(it.name()))) {
      throw RejectedException.notFound("No such namespace: " + scope.namespace());
    }
    if (requireDevice(state, caller, terms.createdBy())
            .filter(creator -> !creator.terms().scope().includes(scope))
            .isPresent()
        || !caller.scope().includes(scope)) {
      throw new RejectedException(
          ErrorCode.PERMISSION_DENIED,
          "this device is limited, and its tokens and keys need the same limits; see: skerry"
              + " device list");
    }
  }

  /// Returns the namespace to which a credential is limited.
  static Namespace namespaceOf(Overlay state, Credential credential) throws RejectedException {
    String name = credential.terms().scope().namespace();
    return state.scanAll(Namespace.all()).stream()
        .filter(it -> it.name().equals(name))
        .findFirst()
        .orElseThrow(() -> RejectedException.notFound("No such namespace: " + name));
  }

  /// Returns the caller's device or browser session, if it has one. Fails if that was revoked
  /// during the request, so that nothing escapes a revocation and two administrators cannot revoke
  /// each other.
  static Optional<Credential> requireDevice(Overlay state, Caller caller, String id)
      throws RejectedException {
    if (id.isEmpty()) {
      return Optional.empty();
    }
    String user = caller.principal().substring(caller.principal().indexOf('/') + 1);
    return Optional.of(
        deviceOrSession(state, user, id)
            .orElseThrow(() -> RejectedException.notPermitted("This device was revoked")));
  }

  static Optional<Credential> deviceOrSession(StateReader state, String user, String id) {
    return state
        .get(Credential.key(CredentialKind.DEVICE, Role.USER, user, id))
        .or(() -> state.get(Credential.key(CredentialKind.SESSION, Role.USER, user, id)));
  }

  /// Records revocations for mirror partners until the cluster has a withdrawal log. Local tokens
  /// and sessions are too numerous; a partner drops them when they are no longer exported.
  static void remember(Overlay state, List<Credential> revoked, long nowMillis) {
    if (WithdrawalLog.isEnabled(state)) {
      return;
    }
    revoked.stream()
        .filter(it -> it.role().isUser())
        .filter(it ->
            !it.origin().equals(CredentialOrigin.LOCAL)
                || (it.kind() != CredentialKind.TOKEN && it.kind() != CredentialKind.SESSION))
        .forEach(it -> state.put(history(state, it.name()).with(List.of(it), nowMillis)));
  }

  /// Returns whether a credential was revoked, so that no mirror partner may bring it back.
  static boolean wasRevoked(StateReader state, Credential credential) {
    var subject = AccessFact.CredentialEnded.subjectOf(credential.id(), credential.holder());
    return WithdrawalLog.latest(state, subject).isPresent()
        || history(state, credential.name()).entries().stream()
            .anyMatch(it -> it.id().equals(credential.id()));
  }

  public static RevocationHistory history(StateReader state, String user) {
    return state.get(RevocationHistory.key(user)).orElseGet(() -> RevocationHistory.empty(user));
  }

  /// Revokes one credential, and deletes old revocations whose certificates have all expired.
  public static void revoke(Overlay state, Credential credential, long nowMillis) {
    state.delete(credential.key());
    for (RevokedCredential old : state.scan(RevokedCredential.all(), MAX_SWEPT)) {
      if (old.untilMillis() > nowMillis) {
        break;
      }
      state.delete(old.key());
    }
    Duration ttl =
        credential.kind() == CredentialKind.DEVICE
            ? Credential.Device.CERTIFICATE_TTL
            : MAX_CERTIFICATE_TTL;
    state.put(
        new RevokedCredential(nowMillis, credential.id(), nowMillis + ttl.plus(MARGIN).toMillis()));
  }
}
