package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.security.LinkSecrets;
import io.skerry.proto.rpc.AuthenticateLinkReply;
import io.skerry.proto.rpc.AuthenticateLinkRequest;
import io.skerry.proto.rpc.GatewayServiceGrpc;
import io.skerry.proto.rpc.UnlockLinkReply;
import io.skerry.proto.rpc.UnlockLinkRequest;
import io.skerry.proto.types.Role;
import java.util.Optional;

/// Verifies what the visitor of a share link presents to a shared console, and issues the link's
/// certificates. Nothing is written.
final class LinkExchange {
  private final RequestResolver resolver;
  private final Mutations mutations;
  private final GatewayCertificateIssuer issuer;
  private final LinkPasswords passwords = new LinkPasswords();

  LinkExchange(HandlerDependencies shared, AdvertisedServers servers) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
    this.issuer = new GatewayCertificateIssuer(shared, servers);
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(GatewayServiceGrpc.getUnlockLinkMethod(), this::unlock)
        .unary(GatewayServiceGrpc.getAuthenticateLinkMethod(), this::authenticate);
  }

  private UnlockLinkReply unlock(UnlockLinkRequest request) {
    Credential link = find(snapshot(), request.getSecret(), mutations.nowMillis());
    Credential.Link.Password stored =
        link.link().password().orElseThrow(() -> RpcException.invalid("the link has no password"));
    Optional<String> pass =
        passwords.verify(
            link.id(),
            stored,
            request.getSecret(),
            request.getPassword(),
            request.getAddress().toByteArray());
    audit("UnlockLink", link, pass.isPresent() ? "done" : "denied: wrong password");
    return UnlockLinkReply.newBuilder().setPass(pass.orElse("")).build();
  }

  AuthenticateLinkReply authenticate(AuthenticateLinkRequest request) {
    long now = mutations.nowMillis();
    RootGroupSnapshot rows = snapshot();
    Credential link = find(rows, request.getSecret(), now);
    boolean admitted =
        link.link()
            .password()
            .map(it -> LinkSecrets.matches(request.getPass(), it.hash()))
            .orElse(request.getPass().isEmpty());
    if (!admitted) {
      return AuthenticateLinkReply.getDefaultInstance();
    }
    String path = link.terms().scope().path();
    AuthenticateLinkReply reply =
        AuthenticateLinkReply.newBuilder()
            .setCertificate(issuer.issue(rows, link, request.getPublicKey(), now))
            .setName(path.substring(path.lastIndexOf('/') + 1))
            .setDirectory(link.link().file().isEmpty())
            .setExpiresAtMillis(link.expiresAtMillis())
            .build();
    audit("AuthenticateLink", link, "done");
    return reply;
  }

  private RootGroupSnapshot snapshot() {
    var _ = resolver.root();
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    var _ = resolver.caller();
    return rows;
  }

  private static Credential find(RootGroupSnapshot rows, String secret, long nowMillis) {
    return rows.usableLink(Credential.idOf(LinkSecrets.hash(secret)), nowMillis)
        .filter(it -> LinkSecrets.matches(secret, it.link().hash()))
        .filter(it -> rows.suspension(Role.USER, it.name(), nowMillis).isEmpty())
        .orElseThrow(() -> RpcException.notFound("the link is unknown, revoked or expired"));
  }

  private static void audit(String action, Credential link, String result) {
    Audit.record(
        CurrentCall.identity().principal(),
        action + ' ' + link.name() + ' ' + link.kind().label() + '/' + link.id(),
        result);
  }
}
