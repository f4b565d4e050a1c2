package io.skerry.metadata.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.oidc.ProviderException.Kind;
import io.skerry.proto.types.Macs;
import io.skerry.proto.types.ProviderSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An OpenID Connect relying party: the authorization code flow with PKCE, and refresh. Methods
/// block on the provider. Thread-safe.
public final class ProviderClient implements AutoCloseable {
  private static final List<String> DEFAULT_SCOPES =
      List.of("openid", "profile", "email", "offline_access");

  /// Never `none`, nor a MAC, whose key would be the client secret or a public key.
  static final Set<JWSAlgorithm> ALGORITHMS =
      Stream.concat(JWSAlgorithm.Family.RSA.stream(), JWSAlgorithm.Family.EC.stream())
          .collect(Collectors.toUnmodifiableSet());

  private static final Set<String> CLIENT_ERRORS = Set.of("invalid_client", "unauthorized_client");

  private final ProviderSettings settings;
  private final ClientID clientId;
  private final Secret secret;
  private final ProviderHttp http;
  private volatile @Nullable OIDCProviderMetadata metadata;

  public ProviderClient(ProviderSettings settings, String clientSecret) throws ProviderException {
    if (settings.issuer().isBlank() || settings.clientId().isBlank() || clientSecret.isBlank()) {
      throw ProviderException.failing("the issuer, client ID and client secret must not be blank");
    }
    this.settings = settings;
    this.clientId = new ClientID(settings.clientId());
    this.secret = new Secret(clientSecret);
    this.http = new ProviderHttp(settings.caCertificates());
  }

  /// The start of a sign-in. The browser keeps the state and the verifier, and visits the URL.
  public record Start(URI url, String state, String verifier) {}

  /// What the provider says about a person.
  ///
  /// @param userName a valid account name, derived from the person's name at the provider
  /// @param groups the values of the groups claim; empty if the provider did not send the claim
  public record Identity(String subject, String userName, Optional<List<String>> groups) {}

  /// The provider's unverified response to a code or a refresh token.
  public static final class Grant {
    private final OIDCTokens tokens;
    private final @Nullable Nonce nonce;

    private Grant(OIDCTokens tokens, @Nullable Nonce nonce) {
      this.tokens = tokens;
      this.nonce = nonce;
    }

    /// Returns the new refresh token, if the provider issued one.
    public Optional<String> refreshToken() {
      return Optional.ofNullable(tokens.getRefreshToken()).map(RefreshToken::getValue);
    }

    public boolean hasIdToken() {
      return tokens.getIDToken() != null;
    }
  }

  /// Tests discovery, the signing keys and the client's credentials.
  ///
  /// @return the scopes to request
  public List<String> test() throws ProviderException {
    OIDCProviderMetadata found = discover();
    if (signingKeys().getKeys().stream()
        .noneMatch(it -> it instanceof RSAKey || it instanceof ECKey)) {
      throw ProviderException.failing(found.getJWKSetURI() + " has no RSA or EC key");
    }
    // A provider authenticates the client before it looks at the code. Other errors prove nothing.
    var unknownCode =
        new AuthorizationCodeGrant(
            new AuthorizationCode(), URI.create("http://localhost/"), new CodeVerifier());
    HTTPResponse response = http.send(tokenRequest(unknownCode));
    ErrorObject error = ErrorObject.parse(response);
    if (response.getStatusCode() == HTTPResponse.SC_UNAUTHORIZED
        || CLIENT_ERRORS.contains(String.valueOf(error.getCode()))) {
      throw ProviderException.failing(
          "the provider rejects the client ID or secret: " + describe(error));
    }
    if (!settings.scopes().isEmpty()) {
      return Stream.concat(Stream.of("openid"), settings.scopes().stream()).distinct().toList();
    }
    Scope offered = found.getScopes();
    return offered == null
        ? DEFAULT_SCOPES
        : Stream.concat(DEFAULT_SCOPES.stream(), Stream.of("groups"))
            .filter(it -> it.equals("openid") || offered.contains(it))
            .toList();
  }

  /// Fetches the provider's endpoints again.
  OIDCProviderMetadata discover() throws ProviderException {
    String issuer = settings.issuer();
    try {
      ProviderHttp.requireSecure(new URI(issuer), "the issuer");
      URI url = new URI(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration");
      OIDCProviderMetadata found = OIDCProviderMetadata.parse(http.get(url));
      if (!found.getIssuer().getValue().equals(issuer)) {
        throw ProviderException.failing(
            "the provider's issuer is " + found.getIssuer() + ", not " + issuer);
      }
      ProviderHttp.requireSecure(found.getAuthorizationEndpointURI(), "the authorization endpoint");
      ProviderHttp.requireSecure(found.getTokenEndpointURI(), "the token endpoint");
      metadata = found;
      return found;
    } catch (URISyntaxException | ParseException e) {
      throw new ProviderException(
          Kind.FAILING, issuer + " is not an OpenID Connect issuer: " + e.getMessage(), e);
    }
  }

  private OIDCProviderMetadata metadata() throws ProviderException {
    OIDCProviderMetadata known = metadata;
    return known == null ? discover() : known;
  }

  /// Not cached, so that a key rollover or withdrawal takes effect at once. Tokens come only from
  /// the provider, so this adds one request to each that the provider has already accepted.
  private JWKSet signingKeys() throws ProviderException {
    URI url = metadata().getJWKSetURI();
    try {
      return JWKSet.parse(http.get(url));
    } catch (java.text.ParseException e) {
      throw new ProviderException(Kind.FAILING, url + " is not a key set: " + e.getMessage(), e);
    }
  }

  public Start begin(URI redirect) throws ProviderException {
    State state = new State();
    CodeVerifier verifier = new CodeVerifier();
    Scope scope = new Scope(settings.scopes().toArray(String[]::new));
    URI url =
        new AuthenticationRequest.Builder(ResponseType.CODE, scope, clientId, redirect)
            .endpointURI(metadata().getAuthorizationEndpointURI())
            .state(state)
            .nonce(new Nonce(nonce(verifier.getValue())))
            .codeChallenge(verifier, CodeChallengeMethod.S256)
            .build()
            .toURI();
    return new Start(url, state.getValue(), verifier.getValue());
  }

  /// Derives the nonce from the verifier. It binds the ID token to the browser that began the
  /// sign-in even if the provider ignores PKCE, and no server has to remember it.
  public static String nonce(String verifier) {
    byte[] purpose = "skerry-nonce-v1".getBytes(StandardCharsets.US_ASCII);
    return Base64URL.encode(Macs.sign(verifier.getBytes(StandardCharsets.UTF_8), purpose))
        .toString();
  }

  /// Redeems the code of a sign-in.
  ///
  /// @throws IllegalArgumentException if the code or the verifier is malformed
  public Grant redeem(String code, String verifier, URI redirect) throws ProviderException {
    var grant =
        new AuthorizationCodeGrant(
            new AuthorizationCode(code), redirect, new CodeVerifier(verifier));
    Grant result = new Grant(tokens(grant), new Nonce(nonce(verifier)));
    if (!result.hasIdToken()) {
      throw new ProviderException(Kind.TOKEN_INVALID, "the provider sent no ID token", null);
    }
    return result;
  }

  Grant refresh(String refreshToken) throws ProviderException {
    return new Grant(tokens(new RefreshTokenGrant(new RefreshToken(refreshToken))), null);
  }

  private HTTPRequest tokenRequest(AuthorizationGrant grant) throws ProviderException {
    List<ClientAuthenticationMethod> methods = metadata().getTokenEndpointAuthMethods();
    ClientAuthentication client =
        methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
            ? new ClientSecretBasic(clientId, secret)
            : new ClientSecretPost(clientId, secret);
    return new TokenRequest.Builder(metadata().getTokenEndpointURI(), client, grant)
        .build()
        .toHTTPRequest();
  }

  private OIDCTokens tokens(AuthorizationGrant grant) throws ProviderException {
    HTTPResponse response = http.send(tokenRequest(grant));
    if (!response.indicatesSuccess()) {
      ErrorObject error = ErrorObject.parse(response);
      throw new ProviderException(
          OAuth2Error.INVALID_GRANT.equals(error) ? Kind.GRANT_REFUSED : Kind.FAILING,
          "the provider answered " + describe(error),
          null);
    }
    try {
      return OIDCTokenResponse.parse(response).getOIDCTokens();
    } catch (ParseException e) {
      // The parser's message may quote tokens.
      throw ProviderException.failing("the provider's token response is malformed");
    }
  }

  private static String describe(ErrorObject error) {
    return Objects.requireNonNullElse(error.getCode(), "HTTP status " + error.getHTTPStatusCode())
        + (error.getDescription() == null ? "" : " (" + error.getDescription() + ')');
  }

  /// Verifies a grant. If the ID token is missing or lacks the groups claim, asks the user info
  /// endpoint.
  ///
  /// @return empty if there is neither an ID token nor that endpoint
  public Optional<Identity> identify(Grant grant) throws ProviderException {
    Map<String, Object> claims = new HashMap<>();
    if (grant.hasIdToken()) {
      claims.putAll(verify(grant));
    }
    String claim = settings.mapping().claim();
    if (Claims.values(claims, claim).isEmpty() && metadata().getUserInfoEndpointURI() != null) {
      Map<String, Object> info = userInfo(grant);
      if (grant.hasIdToken() && !Objects.equals(info.get("sub"), claims.get("sub"))) {
        throw new ProviderException(Kind.TOKEN_INVALID, "the user info has another subject", null);
      }
      claims.putAll(info);
    }
    if (claims.isEmpty()) {
      return Optional.empty();
    }
    if (!(claims.get("sub") instanceof String subject
        && ProviderAccount.Person.isValidSubject(subject))) {
      throw new ProviderException(Kind.TOKEN_INVALID, "the provider sent no valid subject", null);
    }
    return Optional.of(
        new Identity(subject, Claims.userName(claims), Claims.values(claims, claim)));
  }

  private Map<String, Object> verify(Grant grant) throws ProviderException {
    var keys =
        new JWSVerificationKeySelector<SecurityContext>(
            ALGORITHMS, new ImmutableJWKSet<>(signingKeys()));
    try {
      return new IDTokenValidator(new Issuer(settings.issuer()), clientId, keys, null)
          .validate(grant.tokens.getIDToken(), grant.nonce)
          .toJSONObject();
    } catch (BadJOSEException | JOSEException e) {
      throw new ProviderException(
          Kind.TOKEN_INVALID, "the ID token is invalid: " + e.getMessage(), e);
    }
  }

  private Map<String, Object> userInfo(Grant grant) throws ProviderException {
    URI url = metadata().getUserInfoEndpointURI();
    HTTPResponse response =
        http.send(new UserInfoRequest(url, grant.tokens.getAccessToken()).toHTTPRequest());
    if (!response.indicatesSuccess()) {
      throw ProviderException.failing(url + " returned HTTP status " + response.getStatusCode());
    }
    try {
      return response.getBodyAsJSONObject();
    } catch (ParseException e) {
      throw new ProviderException(Kind.FAILING, url + " did not return a JSON object", e);
    }
  }

  @Override
  public void close() {
    http.close();
  }
}
