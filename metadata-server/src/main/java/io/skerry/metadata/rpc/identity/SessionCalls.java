package io.skerry.metadata.rpc.identity;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.identity.BrowserSessions;
import io.skerry.metadata.command.identity.CreateSession;
import io.skerry.metadata.command.identity.EndBrowserSession;
import io.skerry.metadata.command.identity.ExtendSession;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.AuthenticateBrowserReply;
import io.skerry.proto.rpc.AuthenticateBrowserRequest;
import io.skerry.proto.rpc.CreateSessionReply;
import io.skerry.proto.rpc.CreateSessionRequest;
import io.skerry.proto.rpc.GatewayServiceGrpc;
import io.skerry.proto.rpc.SignOutReply;
import io.skerry.proto.rpc.SignOutRequest;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.Sha256;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, verifies and ends browser sessions for a shared console (ADR 0051). Retries are safe.
final class SessionCalls {
  private static final Logger LOG = LoggerFactory.getLogger(SessionCalls.class);
  private static final int SECRET_BYTES = 32;

  private final RequestResolver resolver;
  private final Mutations mutations;
  private final GatewayCertificateIssuer issuer;
  private final DefaultNamespaceCreator homes;

  SessionCalls(HandlerDependencies shared, AdvertisedServers servers) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
    this.issuer = new GatewayCertificateIssuer(shared, servers);
    this.homes = DefaultNamespaceCreator.forHomes(shared);
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(GatewayServiceGrpc.getCreateSessionMethod(), this::create)
        .unary(GatewayServiceGrpc.getAuthenticateBrowserMethod(), this::authenticate)
        .unary(GatewayServiceGrpc.getSignOutMethod(), this::signOut);
  }

  private CreateSessionReply create(CreateSessionRequest request) {
    var _ = resolver.root();
    var _ = resolver.caller();
    String hash = hash(request.getSecret());
    submit(
        new CreateSession(
            Sha256.of(request.getTokenSecret().toByteArray()),
            hash,
            mutations.nowMillis(),
            request.getNote()));
    find(resolver.linearizableSnapshot(), hash).ifPresent(it -> audit("SignIn", it));
    return CreateSessionReply.getDefaultInstance();
  }

  AuthenticateBrowserReply authenticate(AuthenticateBrowserRequest request) {
    var _ = resolver.root();
    long now = mutations.nowMillis();
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    var _ = resolver.caller();
    Credential session =
        find(rows, hash(request.getSecret()))
            .filter(it -> it.isValidAt(now))
            .orElseThrow(() -> RpcException.notFound("the browser session has ended"));
    Optional<String> suspension = rows.suspension(session.role(), session.name(), now);
    if (suspension.isPresent()) {
      throw new RpcException(ErrorCode.TOKEN_REFUSED, suspension.get());
    }
    if (BrowserSessions.isExtensionDue(session, now)) {
      submit(new ExtendSession(session.key(), now));
    }
    createHomeNamespace();
    var reply =
        AuthenticateBrowserReply.newBuilder()
            .setCertificate(issuer.issue(rows, session, request.getPublicKey(), now));
    // The operator role has no file access, but this person is also an ordinary user.
    if (session.role() == Role.OPERATOR
        && rows.accounts().providerAccount(session.name()).isPresent()) {
      reply.setUserCertificate(
          issuer.issue(rows, session.withRole(Role.USER), request.getPublicKey(), now));
    }
    return reply.build();
  }

  /// A person with only a browser needs a place for files. A failure must not prevent sign-in.
  private void createHomeNamespace() {
    try {
      var _ = homes.createIfMissing(resolver.root());
    } catch (RpcException e) {
      LOG.warn("cannot create the namespace of home directories: {}", e.getMessage());
    }
  }

  private SignOutReply signOut(SignOutRequest request) {
    var _ = resolver.root();
    var _ = resolver.caller();
    Optional<Credential> session = find(resolver.linearizableSnapshot(), hash(request.getSecret()));
    if (session.isPresent()) {
      submit(new EndBrowserSession(session.get().key(), mutations.nowMillis()));
      audit("SignOut", session.get());
    }
    return SignOutReply.getDefaultInstance();
  }

  private void submit(Command command) {
    mutations.submitWithoutSession(resolver.root(), Caller.SERVICE, command);
  }

  /// Returns the hash of a session's secret, as [Credential.Session] holds it.
  static String hash(ByteString secret) {
    if (secret.size() != SECRET_BYTES) {
      throw RpcException.invalid("the session secret has an invalid length");
    }
    return Sha256.hex(secret.toByteArray());
  }

  static Optional<Credential> find(RootGroupSnapshot rows, String hash) {
    return rows.credentials()
        .credential(CredentialKind.SESSION, Credential.idOf(hash))
        .filter(it -> it.detail().equals(new Credential.Session(hash)));
  }

  static void audit(String action, Credential session) {
    Audit.record(
        session.role().label() + '/' + session.name(),
        action
            + ' '
            + session.kind().label()
            + '/'
            + session.id()
            + " ("
            + session.terms().note()
            + ')',
        "done");
  }
}
