package io.skerry.metadata.rpc.identity;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.identity.ConfigureProvider;
import io.skerry.metadata.command.identity.LinkAccount;
import io.skerry.metadata.command.identity.LinkImportedAccounts;
import io.skerry.metadata.command.identity.RemoveProvider;
import io.skerry.metadata.command.identity.UnlinkAccount;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.oidc.ProviderAccess;
import io.skerry.metadata.oidc.ProviderClient;
import io.skerry.metadata.oidc.ProviderException;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.MentionLookup;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.rpc.ConfigureProviderRequest;
import io.skerry.proto.rpc.LinkAccountReply;
import io.skerry.proto.rpc.LinkAccountRequest;
import io.skerry.proto.rpc.ProviderReply;
import io.skerry.proto.rpc.RemoveProviderRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SignOnServiceGrpc;
import io.skerry.proto.rpc.UnlinkAccountRequest;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.wire.ProviderMessages;
import java.util.Optional;
import java.util.function.Function;

/// gRPC handlers that administer the identity provider and its accounts (ADR 0052).
public final class SignOnHandlers implements BindableService {
  private static final int MAX_SECRET_LENGTH = 4_096;
  private static final int MAX_CA_LENGTH = 256 << 10;

  private final RequestResolver resolver;
  private final Mutations mutations;
  private final KeyRing keys;
  private final MentionLookup mentions;
  private final ProviderAccess access;

  public SignOnHandlers(HandlerDependencies shared, ProviderAccess access) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
    this.keys = shared.keys();
    this.mentions = new MentionLookup(shared);
    this.access = access;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(SignOnServiceGrpc.getServiceDescriptor())
        .unary(SignOnServiceGrpc.getConfigureProviderMethod(), this::configure)
        .unary(SignOnServiceGrpc.getDescribeProviderMethod(), _ -> describe())
        .unary(SignOnServiceGrpc.getRemoveProviderMethod(), this::remove)
        .unary(SignOnServiceGrpc.getLinkAccountMethod(), this::link)
        .unary(SignOnServiceGrpc.getUnlinkAccountMethod(), this::unlink)
        .build();
  }

  private ProviderReply configure(ConfigureProviderRequest request) {
    ProviderSettings settings = ProviderMessages.settings(request.getSettings());
    change(
        "ConfigureProvider " + settings.issuer() + ' ' + settings.mapping(),
        request.getId(),
        caller ->
            new ConfigureProvider(
                caller, tested(settings, request.getClientSecret()), mentions.all()));
    return describe().toBuilder().clearProblem().build();
  }

  /// Returns the row for settings that work.
  private IdentityProvider tested(ProviderSettings settings, String newSecret) {
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    Optional<IdentityProvider> current = rows.accounts().provider();
    requireValid(settings, newSecret, current);
    WrappedKey wrapped =
        current
            .map(IdentityProvider::tokenKey)
            .orElseGet(
                () -> keys.newNamespaceKey(rows.keys().macSecrets(), rows.keys().masterVersion()));
    KeyWrap key = keys.unwrapKey(wrapped);
    String secret =
        newSecret.isEmpty()
            ? ProviderAccess.unwrap(key, current.orElseThrow().clientSecret())
            : newSecret;
    try (ProviderClient client = new ProviderClient(settings, secret)) {
      ProviderSettings complete = settings.withScopes(client.test());
      long now = mutations.nowMillis();
      long createdAt = current.map(IdentityProvider::createdAtMillis).orElse(now);
      return new IdentityProvider(
          complete, wrapped, ProviderAccess.wrap(key, secret), createdAt, now);
    } catch (ProviderException e) {
      throw RpcException.invalid(e.reason() + "; nothing was changed");
    }
  }

  private static void requireValid(
      ProviderSettings settings, String secret, Optional<IdentityProvider> current) {
    try {
      ConfigureProvider.requireValid(settings);
    } catch (RejectedException e) {
      throw new RpcException(e.code(), e.text());
    }
    if (secret.length() > MAX_SECRET_LENGTH || settings.caCertificates().length() > MAX_CA_LENGTH) {
      throw RpcException.invalid("the client secret or the CA file is too long");
    }
    if (secret.isEmpty() && current.isEmpty()) {
      throw RpcException.invalid("a new provider needs a client secret; pass --client-secret-file");
    }
    // Otherwise the new provider would receive the secrets of the old one.
    if (current.filter(it -> !it.settings().issuer().equals(settings.issuer())).isPresent()) {
      throw RpcException.invalid(
          "accounts are tied to the issuer %s; to replace it, first run: skerry sso remove"
              .formatted(current.orElseThrow().settings().issuer()));
    }
  }

  private ProviderReply describe() {
    var _ = resolver.root();
    var _ = resolver.authorization().requireAdminOrOperator();
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    var reply =
        ProviderReply.newBuilder()
            .setConsoleUrl(rows.credentials().consoleUrl())
            .setAccounts(rows.accounts().providerAccounts().size())
            .setProblem(access.problem().orElse(""));
    rows.accounts()
        .provider()
        .ifPresent(it -> reply.setSettings(ProviderMessages.message(it.settings())));
    return reply.build();
  }

  private ProviderReply remove(RemoveProviderRequest request) {
    change("RemoveProvider", request.getId(), RemoveProvider::new);
    return describe();
  }

  private LinkAccountReply link(LinkAccountRequest request) {
    if (request.getImported()) {
      change(
          "LinkImportedAccounts",
          request.getId(),
          caller -> new LinkImportedAccounts(mutations.nowMillis(), caller));
      return LinkAccountReply.getDefaultInstance();
    }
    String user = RequestMapper.name(request.getUser()).value();
    RootGroupSnapshot before = resolver.snapshot();
    var person =
        before
            .accounts()
            .provider()
            .map(it -> new ProviderAccount.Person(it.settings().issuer(), request.getSubject()));
    change(
        "LinkAccount " + user + ' ' + request.getSubject(),
        request.getId(),
        caller -> new LinkAccount(mutations.nowMillis(), caller, user, request.getSubject()));
    return LinkAccountReply.newBuilder()
        .setPreviousUser(
            before.accounts().providerAccounts().stream()
                .filter(it -> person.equals(Optional.of(it.person())) && !it.user().equals(user))
                .map(ProviderAccount::user)
                .findAny()
                .orElse(""))
        .build();
  }

  private LinkAccountReply unlink(UnlinkAccountRequest request) {
    String user = RequestMapper.name(request.getUser()).value();
    change(
        "UnlinkAccount " + user,
        request.getId(),
        caller -> new UnlinkAccount(mutations.nowMillis(), caller, user));
    return LinkAccountReply.getDefaultInstance();
  }

  private void change(String action, RequestId id, Function<Caller, ClientCommand> command) {
    BlockingPolicy.requireBlockingThread();
    var _ =
        Audit.recordChange(
            action,
            () -> {
              GroupReplica root = resolver.root();
              Caller caller = resolver.authorization().requireAdmin();
              return mutations.submit(root, caller, id, command.apply(caller));
            });
  }
}
