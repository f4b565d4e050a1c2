package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.permission.AccountNames;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.Impersonation;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedCredential;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/// Determines on whose behalf the current call acts, and rejects revoked credentials.
public final class Authentication {
  private final RootReader root;
  private final LongPredicate withdrawn = this::isShareWithdrawn;

  private final AccountNames names =
      new AccountNames() {
        @Override
        public String user(int uid) {
          return root.snapshot().accounts().userName(uid);
        }

        @Override
        public String group(int gid) {
          return root.snapshot().accounts().groupName(gid);
        }
      };

  Authentication(RootReader root) {
    this.root = root;
  }

  /// Returns the effective caller, with uid and groups from the root group and impersonation
  /// applied.
  public Caller caller() {
    root.requireFreshSnapshot();
    PeerIdentity identity = CurrentCall.identity();
    if (identity.role() == Role.WORKER) {
      if (Impersonation.CLAIM.get() != null) {
        throw new RpcException(ErrorCode.ROLE_REFUSED, "a worker cannot impersonate users");
      }
      if (root.find(rows -> rows.topology().nodeIncludingRemoved(Role.WORKER, identity.name()))
          .isEmpty()) {
        // An unregistered worker would receive keys without appearing in the node list.
        throw RpcException.retry("worker " + identity.name() + " has not registered yet");
      }
      requireNotRevoked();
      return new Caller(identity.principal(), 0, 0, List.of(), true);
    }
    if (CurrentCall.hasNoFileAccess() && Impersonation.CLAIM.get() != null) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED, "operators and gateways cannot impersonate users");
    }
    User user =
        root.find(rows -> rows.accounts().account(identity.role(), identity.name()))
            .orElseThrow(() -> RevocationCheck.unknownAccount(identity));
    requireNotRevoked();
    boolean superuser = identity.role() == Role.ADMIN || identity.role() == Role.MIRROR;
    Caller authenticated =
        new Caller(
            identity.principal(),
            user.uid(),
            user.gid(),
            user.groups(),
            superuser,
            TokenScopeCheck.currentScope());
    if (PeerCertificate.CURRENT.get().isLink()) {
      return visitor(root.snapshot().withHomes(authenticated, user.uid()));
    }
    return attributed(authenticated, user);
  }

  /// Applies impersonation. A mirror keeps its rights, and only names the user whose change it
  /// repeats.
  private Caller attributed(Caller authenticated, User user) {
    Optional<Impersonation> claimed = Optional.ofNullable(Impersonation.CLAIM.get());
    Caller effective =
        claimed
            .filter(_ -> !authenticated.isMirror())
            .map(claim ->
                ImpersonationPolicy.effectiveCaller(authenticated, user, claim, root.snapshot()))
            .orElseGet(() -> root.snapshot().withHomes(authenticated, user.uid()));
    String author = effective.uid() == user.uid() ? user.name() : names.user(effective.uid());
    return effective
        .withNames(names)
        .withWithdrawals(withdrawn)
        .withAuthor(
            claimed
                .filter(_ -> authenticated.isMirror())
                .map(it -> new Author(names.user(it.uid()), Optional.empty()))
                .orElseGet(() -> new Author(author, CurrentCall.credential().map(this::device))));
  }

  /// The rows of access tokens are not in memory, so only their IDs are recorded.
  private Author.Device device(PresentedCredential own) {
    String note =
        root.snapshot()
            .credentials()
            .credential(own.kind(), own.id())
            .map(it -> it.terms().note())
            .orElse("");
    return new Author.Device(own.kind(), own.id(), note);
  }

  /// The limits of a link come from its row, so they end with it or with its namespace's consent.
  private Caller visitor(Caller creator) {
    if (Impersonation.CLAIM.get() != null) {
      throw new RpcException(ErrorCode.ROLE_REFUSED, "a share link cannot impersonate users");
    }
    String id = CurrentCall.credential().orElseThrow().id();
    Credential link =
        root.find(rows -> rows.usableLink(id, System.currentTimeMillis()))
            .orElseThrow(() ->
                new RpcException(
                    ErrorCode.UNAUTHENTICATED,
                    "the link was revoked or has expired, or its namespace forbids links"));
    return creator
        .withWithdrawals(withdrawn)
        .visitor(link.terms().scope(), new LinkScope(id, link.link().file()));
  }

  private boolean isShareWithdrawn(long id) {
    return root.snapshot().isShareWithdrawn(id);
  }

  /// Rejects revoked certificates, and those of suspended accounts and of removed storage nodes and
  /// workers.
  public void requireNotRevoked() {
    PeerCertificate certificate = PeerCertificate.CURRENT.get();
    Optional<RpcException> reason =
        RevocationCheck.check(root.snapshot(), certificate)
            .or(() ->
                RevocationCheck.suspension(root.snapshot(), certificate)
                    .flatMap(
                        _ -> RevocationCheck.suspension(root.linearizableSnapshot(), certificate)));
    if (reason.isPresent()) {
      throw reason.get();
    }
    // A device or session without a row could not be listed or revoked.
    Optional<PresentedCredential> own =
        CurrentCall.credential().filter(PresentedCredential::isPersonal);
    if (own.isPresent()
        && root.find(rows -> rows.credentials().credential(own.get().kind(), own.get().id()))
            // A partner must not revive a local certificate by sending a row with its ID.
            .filter(row -> !row.origin().limited() || own.get().namespaces().isPresent())
            .isEmpty()) {
      throw own.get().isDevice()
          ? RevocationCheck.unknownDevice(CurrentCall.identity())
          : new RpcException(ErrorCode.UNAUTHENTICATED, "the browser session has ended");
    }
  }
}
