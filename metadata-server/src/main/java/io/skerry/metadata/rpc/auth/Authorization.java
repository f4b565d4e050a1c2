package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.CredentialOrigin;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedCredential;
import java.util.Optional;
import java.util.Set;

/// Checks the role of the current caller, and the namespaces to which its credential is limited.
public final class Authorization {
  private final RootReader root;
  private final Authentication authentication;

  Authorization(RootReader root, Authentication authentication) {
    this.root = root;
    this.authentication = authentication;
  }

  /// Returns whether the caller's credential, if any, covers a namespace.
  public boolean isInScope(String namespace) {
    return TokenScopeCheck.covers(namespace) && isCarried(namespace);
  }

  /// Returns the IDs of the only namespaces that the caller may access because its credential came
  /// through mirror links; empty if there is no such limit. The credential's row is more current
  /// than the certificate, but the rows of access tokens are not in memory.
  public Optional<Set<Integer>> carriedNamespaces() {
    PresentedCredential own =
        Optional.ofNullable(PeerCertificate.CURRENT.get())
            .flatMap(PeerCertificate::credential)
            .orElse(null);
    if (own == null || own.namespaces().isEmpty()) {
      return Optional.empty();
    }
    return own.kind() == CredentialKind.TOKEN
        ? own.namespaces()
        : root.find(rows -> rows.credentials().credential(own.kind(), own.id()))
            .map(row -> row.origin().namespaces())
            .orElse(Optional.of(Set.of()));
  }

  private boolean isCarried(String namespace) {
    return carriedNamespaces()
        .map(ids ->
            root.find(rows -> rows.namespace(namespace))
                .filter(it -> ids.contains(it.id()))
                .isPresent())
        .orElse(true);
  }

  /// Rejects a credential from a mirror partner unless a link of this namespace carried it.
  public void requireCarried(String namespace) {
    if (!isCarried(namespace)) {
      throw new RpcException(
          ErrorCode.PERMISSION_DENIED,
          "this %s comes from another site and works here only in mirrored namespaces, not in /%s"
              .formatted(CurrentCall.credential().orElseThrow().kind().noun(), namespace));
    }
  }

  /// Returns the terms of a credential or join token that the caller creates.
  public CredentialTerms terms(String note, TokenScope scope) {
    if (!scope.namespace().isEmpty()) {
      requireCarried(scope.namespace());
    }
    return new CredentialTerms(
        note,
        scope,
        creatorId(),
        carriedNamespaces().map(CredentialOrigin::inherited).orElse(CredentialOrigin.LOCAL));
  }

  /// Returns the caller, which must be a mirror identity or an administrator.
  public Caller requireMirrorOrAdmin() {
    Caller caller = authentication.caller();
    return caller.isMirror() ? caller : requireAdmin();
  }

  /// Returns whether the caller is a mirror identity whose token still authorizes it to pair.
  public boolean isPairing(long nowMillis) {
    PeerIdentity identity = CurrentCall.identity();
    return identity.role() == Role.MIRROR
        && root.snapshot().credentials().mirrorTokens(nowMillis).stream()
            .anyMatch(token ->
                token.name().equals(identity.name()) && token.authorizesPairing(nowMillis));
  }

  /// Returns the ID of the credential whose revocation ends what the caller creates. Servers of
  /// 0.1.0 expect the device that signed a browser in instead of its session.
  private String creatorId() {
    RootGroupSnapshot rows = root.snapshot();
    String own =
        CurrentCall.credential()
            .filter(PresentedCredential::isPersonal)
            .map(PresentedCredential::id)
            .orElse("");
    return rows.credentials()
        .credential(CredentialKind.SESSION, own)
        .filter(_ -> rows.formatLevel() < FormatLevel.RELEASE_0_2)
        .map(session -> session.terms().createdBy())
        .orElse(own);
  }

  /// Returns the caller, rejecting the call unless it has the admin role.
  public Caller requireAdmin() {
    PeerIdentity identity = CurrentCall.identity();
    if (identity.role() != Role.ADMIN || !TokenScopeCheck.currentScope().equals(TokenScope.FULL)) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED,
          AuthorizationInterceptor.notAdministrator(
              identity, Optional.ofNullable(PeerCertificate.CURRENT.get())));
    }
    return authentication.caller();
  }

  /// Returns the caller, rejecting the call unless it may read administrative state.
  public Caller requireAdminOrOperator() {
    return CurrentCall.isOperator() ? authentication.caller() : requireAdmin();
  }
}
