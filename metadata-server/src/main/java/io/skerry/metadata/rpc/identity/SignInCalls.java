package io.skerry.metadata.rpc.identity;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.skerry.metadata.command.identity.ConfirmSignIn;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.oidc.ProviderAccess;
import io.skerry.metadata.oidc.ProviderClient;
import io.skerry.metadata.oidc.ProviderException;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.admission.PerUserRateLimiter;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.MentionLookup;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.BeginSignInReply;
import io.skerry.proto.rpc.BeginSignInRequest;
import io.skerry.proto.rpc.CreateSessionReply;
import io.skerry.proto.rpc.FinishSignInRequest;
import io.skerry.proto.rpc.GatewayServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ProviderSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;

/// Signs people in through the identity provider, for a shared console (ADR 0052). Anonymous
/// visitors can cause these calls, so their number is limited.
final class SignInCalls {
  private static final int MAX_CONCURRENT = 32;
  private static final int MAX_LENGTH = 4_096;
  private static final int MAX_REMEMBERED = 20_000;
  private static final int AUDITED_FAILURES_PER_SECOND = 20;

  /// The longest lifetime of a code that RFC 6749 recommends.
  private static final Duration CODE_LIFETIME = Duration.ofMinutes(10);

  private final RequestResolver resolver;
  private final Mutations mutations;
  private final ProviderAccess access;
  private final MentionLookup mentions;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT);
  private final PerUserRateLimiter auditedFailures =
      PerUserRateLimiter.perSecond(AUDITED_FAILURES_PER_SECOND);

  /// By nonce. A console that retries gets the first result, because a code works only once. Any
  /// other use of the nonce is a replay.
  private final Cache<String, Attempt> attempts =
      Caffeine.newBuilder().maximumSize(MAX_REMEMBERED).expireAfterWrite(CODE_LIFETIME).build();

  private record Attempt(String sessionHash, CompletableFuture<CreateSessionReply> result) {}

  private interface ProviderCall<T> {
    T call(ProviderAccess.Connection connection) throws ProviderException;
  }

  SignInCalls(HandlerDependencies shared, ProviderAccess access) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
    this.access = access;
    this.mentions = new MentionLookup(shared);
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(GatewayServiceGrpc.getBeginSignInMethod(), this::begin)
        .unary(GatewayServiceGrpc.getFinishSignInMethod(), this::finish);
  }

  private BeginSignInReply begin(BeginSignInRequest request) {
    Optional<IdentityProvider> provider = provider();
    if (provider.isEmpty()) {
      return BeginSignInReply.getDefaultInstance();
    }
    ProviderClient.Start start =
        call(provider.get(), it -> it.client().begin(redirect(request.getRedirectUri())));
    return BeginSignInReply.newBuilder()
        .setUrl(start.url().toString())
        .setState(start.state())
        .setVerifier(start.verifier())
        .build();
  }

  private CreateSessionReply finish(FinishSignInRequest request) {
    IdentityProvider provider =
        provider().orElseThrow(() -> refusal("No identity provider is configured"));
    if (request.getCode().isBlank()
        || request.getCode().length() > MAX_LENGTH
        || !request.getVerifier().matches("[\\w-]{43}")) {
      throw refusal("The provider's response is incomplete; sign in again");
    }
    String nonce = ProviderClient.nonce(request.getVerifier());
    Attempt attempt =
        new Attempt(SessionCalls.hash(request.getSecret()), new CompletableFuture<>());
    Attempt first = attempts.asMap().putIfAbsent(nonce, attempt);
    if (first != null) {
      return repeat(first, attempt);
    }
    try {
      call(provider, it -> signIn(it, request, attempt.sessionHash()));
      attempt.result().complete(CreateSessionReply.getDefaultInstance());
      return CreateSessionReply.getDefaultInstance();
    } catch (RuntimeException e) {
      if (e instanceof RpcException failure && failure.code() == ErrorCode.BUSY) {
        attempts.invalidate(nonce); // the code is still unused
      }
      attempt.result().completeExceptionally(e);
      throw e;
    }
  }

  private CreateSessionReply repeat(Attempt first, Attempt retry) {
    if (!first.sessionHash().equals(retry.sessionHash())) {
      throw refusal("This sign-in was already used; sign in again");
    }
    try {
      return first.result().join(); // every step of the first attempt has a deadline
    } catch (CompletionException e) {
      if (SessionCalls.find(resolver.linearizableSnapshot(), retry.sessionHash()).isPresent()) {
        return CreateSessionReply.getDefaultInstance();
      }
      throw e.getCause() instanceof RpcException failure && !failure.code().retryable()
          ? failure
          : refusal("The sign-in was interrupted; sign in again");
    }
  }

  private boolean isKnown(ProviderAccount.Person person) {
    return resolver.snapshot().accounts().providerAccounts().stream()
        .anyMatch(it -> it.person().equals(person));
  }

  private Credential signIn(
      ProviderAccess.Connection connection, FinishSignInRequest request, String hash)
      throws ProviderException {
    Optional<Credential> earlier = SessionCalls.find(resolver.linearizableSnapshot(), hash);
    if (earlier.isPresent()) {
      return earlier.get(); // created by the previous leader
    }
    long now = mutations.nowMillis();
    ProviderClient client = connection.client();
    ProviderClient.Grant grant =
        client.redeem(request.getCode(), request.getVerifier(), redirect(request.getRedirectUri()));
    ProviderClient.Identity identity = client.identify(grant).orElseThrow();
    ProviderSettings settings = connection.row().settings();
    var lease =
        new ProviderAccount.Lease(
            now,
            identity.groups().orElse(List.of()),
            grant.refreshToken().map(it -> ProviderAccess.wrap(connection.key(), it)).orElse(""));
    var person = new ProviderAccount.Person(settings.issuer(), identity.subject());
    try {
      mutations.submitWithoutSession(
          resolver.root(),
          Caller.SERVICE,
          new ConfirmSignIn(
              connection.row().createdAtMillis(),
              person,
              identity.userName(),
              lease,
              new ConfirmSignIn.Browser(hash, request.getNote()),
              isKnown(person) ? MentionedIds.UNKNOWN : mentions.all()));
      Credential session =
          SessionCalls.find(resolver.linearizableSnapshot(), hash)
              .orElseThrow(() ->
                  refusal(
                      "Your account is suspended, because you are no longer a member of \"%s\""
                          .formatted(settings.mapping().admission())));
      SessionCalls.audit("SignIn subject " + identity.subject(), session);
      return session;
    } catch (RpcException e) {
      audit("SignIn subject " + identity.subject(), String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private Optional<IdentityProvider> provider() {
    BlockingPolicy.requireBlockingThread();
    var _ = resolver.root();
    var _ = resolver.caller();
    return resolver.snapshot().accounts().provider();
  }

  private <T> T call(IdentityProvider provider, ProviderCall<T> call) {
    if (!permits.tryAcquire()) {
      throw new RpcException(ErrorCode.BUSY, "too many people are signing in");
    }
    try {
      return call.call(access.connect(provider));
    } catch (ProviderException e) {
      audit("SignIn", e.reason());
      throw refusal(
          (e.kind() == ProviderException.Kind.FAILING
                  ? "The identity provider is not available: "
                  : "The sign-in failed: ")
              + e.reason());
    } finally {
      permits.release();
    }
  }

  private void audit(String action, String reason) {
    if (auditedFailures.tryAcquire("", System.nanoTime())) {
      Audit.record("unknown", action, "refused: " + reason);
    }
  }

  private static URI redirect(String text) {
    try {
      return new URI(text);
    } catch (URISyntaxException e) {
      throw RpcException.invalid("the redirect URI is malformed");
    }
  }

  private static RpcException refusal(String reason) {
    return new RpcException(ErrorCode.TOKEN_REFUSED, reason);
  }
}
