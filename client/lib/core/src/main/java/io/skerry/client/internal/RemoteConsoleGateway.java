package io.skerry.client.internal;

import com.google.protobuf.ByteString;
import io.skerry.client.ConsoleGateway;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.GatewayCertificates.Certificate;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.AuthenticateBrowserReply;
import io.skerry.proto.rpc.AuthenticateBrowserRequest;
import io.skerry.proto.rpc.AuthenticateLinkReply;
import io.skerry.proto.rpc.AuthenticateLinkRequest;
import io.skerry.proto.rpc.BeginSignInRequest;
import io.skerry.proto.rpc.CreateSessionRequest;
import io.skerry.proto.rpc.FinishSignInRequest;
import io.skerry.proto.rpc.GatewayServiceGrpc;
import io.skerry.proto.rpc.IssuedCertificate;
import io.skerry.proto.rpc.RegisterGatewayRequest;
import io.skerry.proto.rpc.SignOutRequest;
import io.skerry.proto.rpc.UnlockLinkRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.PeerIdentity;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Implements [ConsoleGateway] with requests to the leader of the root group.
final class RemoteConsoleGateway implements ConsoleGateway {
  private static final int SECRET_BYTES = 32;
  private static final Pattern LINK_TOKEN = Pattern.compile("([\\w-]{32})(?:\\.([\\w-]{32}))?");
  private static final SecureRandom RANDOM = new SecureRandom();

  private final MetadataCalls calls;
  private final GatewayCertificates issued;

  RemoteConsoleGateway(MetadataCalls calls, GatewayCertificates issued) {
    this.calls = calls;
    this.issued = issued;
  }

  @Override
  public void register(String url) throws SkerryException {
    var request = RegisterGatewayRequest.newBuilder().setEndpoint(url).setConsole(true).build();
    calls.queryCluster(GatewayServiceGrpc.getRegisterGatewayMethod(), request);
  }

  @Override
  public String signIn(String joinToken, String note) throws SkerryException {
    ByteString secret = newSecret();
    var request = CreateSessionRequest.newBuilder().setSecret(secret).setNote(note);
    try {
      request.setTokenSecret(decode(JoinToken.parse(joinToken).secret()));
    } catch (IllegalArgumentException e) {
      throw new SkerryException(ErrorCode.TOKEN_REFUSED, "", "This sign-in link is incomplete", e);
    }
    calls.queryCluster(GatewayServiceGrpc.getCreateSessionMethod(), request.build());
    return encode(secret);
  }

  @Override
  public Visitor connect(String secret) throws SkerryException {
    var request =
        AuthenticateBrowserRequest.newBuilder()
            .setSecret(sessionSecret(secret))
            .setPublicKey(issued.publicKey())
            .build();
    String trustId = issued.trustId();
    AuthenticateBrowserReply reply = authenticate(request);
    Certificate first = issued.parse(reply.getCertificate(), trustId);
    Optional<Skerry> userClient = Optional.empty();
    if (reply.hasUserCertificate()) {
      userClient =
          Optional.of(
              issued.connect(
                  issued.parse(reply.getUserCertificate(), trustId),
                  () -> renew(request, AuthenticateBrowserReply::getUserCertificate)));
    }
    return new Visitor(
        issued.connect(first, () -> renew(request, AuthenticateBrowserReply::getCertificate)),
        PeerIdentity.of(first.tls().chain().get(0)).orElseThrow(),
        userClient);
  }

  private AuthenticateBrowserReply authenticate(AuthenticateBrowserRequest request)
      throws SkerryException {
    return calls.queryCluster(GatewayServiceGrpc.getAuthenticateBrowserMethod(), request);
  }

  private Certificate renew(
      AuthenticateBrowserRequest request,
      Function<AuthenticateBrowserReply, IssuedCertificate> field)
      throws SkerryException {
    String trustId = issued.trustId();
    return issued.parse(field.apply(authenticate(request)), trustId);
  }

  @Override
  public Optional<Authorization> beginSignIn(String redirectUri) throws SkerryException {
    var request = BeginSignInRequest.newBuilder().setRedirectUri(redirectUri).build();
    return Optional.of(calls.queryCluster(GatewayServiceGrpc.getBeginSignInMethod(), request))
        .filter(reply -> !reply.getUrl().isEmpty())
        .map(reply -> new Authorization(reply.getUrl(), reply.getState(), reply.getVerifier()));
  }

  @Override
  public String finishSignIn(String redirectUri, String code, String verifier, String note)
      throws SkerryException {
    ByteString secret = newSecret();
    var request =
        FinishSignInRequest.newBuilder()
            .setRedirectUri(redirectUri)
            .setCode(code)
            .setVerifier(verifier)
            .setSecret(secret)
            .setNote(note);
    calls.queryCluster(GatewayServiceGrpc.getFinishSignInMethod(), request.build());
    return encode(secret);
  }

  @Override
  public void signOut(String secret) throws SkerryException {
    var request = SignOutRequest.newBuilder().setSecret(sessionSecret(secret)).build();
    calls.queryCluster(GatewayServiceGrpc.getSignOutMethod(), request);
  }

  @Override
  public String unlockLink(String secret, String password) throws SkerryException {
    return unlockLink(secret, password, InetAddress.getLoopbackAddress());
  }

  @Override
  public String unlockLink(String secret, String password, InetAddress visitor)
      throws SkerryException {
    var request =
        UnlockLinkRequest.newBuilder()
            .setSecret(secret)
            .setPassword(password)
            .setAddress(ByteString.copyFrom(visitor.getAddress()))
            .build();
    String pass = calls.queryCluster(GatewayServiceGrpc.getUnlockLinkMethod(), request).getPass();
    if (pass.isEmpty()) {
      throw new SkerryException(ErrorCode.TOKEN_REFUSED, "", "The password is wrong");
    }
    return secret + '.' + pass;
  }

  @Override
  public OpenLink openLink(String token) throws SkerryException {
    // One spelling for each link, because a console keeps a client for each token.
    Matcher parts = LINK_TOKEN.matcher(token);
    if (!parts.matches()) {
      throw new SkerryException(ErrorCode.NOT_FOUND, "", "not the secret of a share link");
    }
    var request =
        AuthenticateLinkRequest.newBuilder()
            .setSecret(parts.group(1))
            .setPass(Objects.requireNonNullElse(parts.group(2), ""))
            .setPublicKey(issued.publicKey())
            .build();
    String trustId = issued.trustId();
    AuthenticateLinkReply reply = authenticateLink(request);
    Skerry client =
        issued.connect(
            issued.parse(reply.getCertificate(), trustId),
            () -> {
              String current = issued.trustId();
              return issued.parse(authenticateLink(request).getCertificate(), current);
            });
    return new OpenLink(
        client,
        (reply.getDirectory() ? "/" : "/link/") + reply.getName(),
        Instant.ofEpochMilli(reply.getExpiresAtMillis()));
  }

  private AuthenticateLinkReply authenticateLink(AuthenticateLinkRequest request)
      throws SkerryException {
    AuthenticateLinkReply reply =
        calls.queryCluster(GatewayServiceGrpc.getAuthenticateLinkMethod(), request);
    if (!reply.hasCertificate()) {
      throw new SkerryException(ErrorCode.TOKEN_REFUSED, "", "This link needs a password");
    }
    return reply;
  }

  private static ByteString newSecret() {
    byte[] secret = new byte[SECRET_BYTES];
    RANDOM.nextBytes(secret);
    return ByteString.copyFrom(secret);
  }

  private static ByteString sessionSecret(String text) throws SkerryException {
    // The last character has two unused bits, which would give a secret several spellings.
    if (!text.matches("[\\w-]{43}") || !encode(decode(text)).equals(text)) {
      throw new SkerryException(ErrorCode.NOT_FOUND, "", "not the secret of a browser session");
    }
    return decode(text);
  }

  private static String encode(ByteString secret) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(secret.toByteArray());
  }

  private static ByteString decode(String text) {
    return ByteString.copyFrom(Base64.getUrlDecoder().decode(text));
  }
}
