package io.skerry.testkit.signon;

import com.nimbusds.common.contenttype.ContentType;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.GrantType;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ProviderSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import no.nav.security.mock.oauth2.OAuth2Config;
import no.nav.security.mock.oauth2.http.NettyWrapper;
import no.nav.security.mock.oauth2.http.OAuth2HttpRequest;
import no.nav.security.mock.oauth2.http.OAuth2HttpRequestHandler;
import no.nav.security.mock.oauth2.http.OAuth2HttpResponse;
import no.nav.security.mock.oauth2.http.Route;
import no.nav.security.mock.oauth2.token.OAuth2TokenProvider;
import okhttp3.Headers;

/// An OpenID Connect provider on loopback. mock-oauth2-server implements the protocol, including
/// PKCE and rotating refresh tokens. This class adds a directory of people, and faults.
/// Thread-safe.
///
/// The login page has the field `username` and a submit button. `carol` and `dave` are in `staff`,
/// the admission group of [#settings].
public final class MockProvider implements AutoCloseable {
  public static final String SECRET = "client-secret-0123456789-abcdefghij";
  public static final String CLIENT = "skerry";

  private static final String LOGIN_PAGE =
      """
      <!doctype html><title>Provider</title><link rel="icon" href="data:,">
      <form method="post"><input name="username"><button type="submit">Sign in</button></form>\
      """;

  private final NettyWrapper server = new NettyWrapper();
  private final Route protocol;
  private final Map<String, Map<String, Object>> people = new ConcurrentHashMap<>();
  private final AtomicInteger refreshes = new AtomicInteger();
  private volatile ECKey key = newKey();
  private volatile boolean down;
  private volatile Consumer<Map<String, Object>> responseEdit = _ -> {};
  private volatile TokenWriter tokenWriter = this::sign;

  /// Serializes an ID token.
  public interface TokenWriter {
    String write(JWTClaimsSet claims) throws JOSEException;
  }

  public MockProvider() {
    var config =
        new OAuth2Config(true, null, null, true, new OAuth2TokenProvider(), Set.of(), server);
    protocol = new OAuth2HttpRequestHandler(config).getAuthorizationServer();
    server.start(InetAddress.getLoopbackAddress(), 0, this::handle);
    setPerson("carol", "staff");
    setPerson("dave", "staff");
    try {
      warmUp();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Signs in once without a deadline. On a busy machine, loading the classes of both ends takes
  /// longer than the servers wait for a provider.
  private void warmUp() throws IOException {
    String client = "client_id=" + CLIENT + "&redirect_uri=http://localhost/";
    try (HttpClient http = HttpClient.newHttpClient()) {
      for (String path : List.of("/.well-known/openid-configuration", "/jwks")) {
        var get = HttpRequest.newBuilder(URI.create(issuer() + path));
        var _ = http.send(get.build(), BodyHandlers.ofString());
      }
      String code =
          code(issuer() + "/authorize?response_type=code&scope=openid&state=s&" + client, "carol");
      var post =
          HttpRequest.newBuilder(URI.create(issuer() + "/token"))
              .header("Authorization", basicAuthorization())
              .header("Content-Type", "application/x-www-form-urlencoded")
              .POST(
                  BodyPublishers.ofString(
                      "grant_type=authorization_code&code=" + code + '&' + client));
      var response = http.send(post.build(), BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IOException(response.body());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  private static String basicAuthorization() {
    return new ClientSecretBasic(new ClientID(CLIENT), new Secret(SECRET))
        .toHTTPAuthorizationHeader();
  }

  public String issuer() {
    return "http://127.0.0.1:" + server.port() + "/acme";
  }

  /// Admits `staff`, and maps `engineering` to the group `eng`, `it` to the admin role and `noc` to
  /// the operator role.
  public ProviderSettings settings() {
    var groups = List.of(new ProviderSettings.Group("engineering", "eng"));
    var mapping =
        new ProviderSettings.Mapping("groups", "staff", groups, List.of("it"), List.of("noc"));
    return new ProviderSettings(
        issuer(), CLIENT, "", List.of(), mapping, ProviderSettings.MAX_LEASE);
  }

  /// Makes this the cluster's provider. Repeating the call renews all accounts.
  public void configure(ClusterAdmin cluster) throws SkerryException {
    var _ = cluster.signOn().configure(settings(), SECRET);
  }

  /// Adds or changes a person, whose subject and preferred name are both `name`.
  public void setPerson(String name, String... groups) {
    setClaims(name, Map.of("preferred_username", name, "groups", List.of(groups)));
  }

  public void setClaims(String subject, Map<String, Object> claims) {
    people.put(subject, claims);
  }

  /// Refuses the person's codes and refresh tokens.
  public void disable(String subject) {
    people.remove(subject);
  }

  public void setDown(boolean down) {
    this.down = down;
  }

  public void rollOverKey() {
    key = newKey();
  }

  /// Changes the JSON of all later token responses.
  public void editResponses(Consumer<Map<String, Object>> edit) {
    responseEdit = edit;
  }

  public void writeTokensWith(TokenWriter writer) {
    tokenWriter = writer;
  }

  /// Returns the number of refresh tokens that were accepted.
  public int refreshes() {
    return refreshes.get();
  }

  /// Signs claims with the published key.
  public String sign(JWTClaimsSet claims) throws JOSEException {
    ECKey current = key;
    var header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(current.getKeyID()).build();
    SignedJWT token = new SignedJWT(header, claims);
    token.sign(new ECDSASigner(current));
    return token.serialize();
  }

  /// Submits the login page at `url` as a browser would, and returns the parameters of the
  /// redirect.
  public Map<String, String> logIn(String url, String subject) throws IOException {
    HTTPRequest request = new HTTPRequest(HTTPRequest.Method.POST, URI.create(url));
    request.setEntityContentType(ContentType.APPLICATION_URLENCODED);
    request.setBody("username=" + URLEncoder.encode(subject, StandardCharsets.UTF_8));
    request.setFollowRedirects(false);
    Map<String, String> parameters = new HashMap<>();
    URLUtils.parseParameters(request.send().getLocation().getRawQuery())
        .forEach((name, values) -> parameters.put(name, values.getFirst()));
    return parameters;
  }

  /// Like [#logIn], but returns only the code.
  public String code(String url, String subject) throws IOException {
    return Objects.requireNonNull(logIn(url, subject).get("code"));
  }

  private OAuth2HttpResponse handle(OAuth2HttpRequest request) {
    if (down) {
      return json(503, Map.of());
    }
    try {
      return switch (request.getMethod() + ' ' + request.getUrl().encodedPath()) {
        case "GET /acme/authorize" ->
            new OAuth2HttpResponse(Headers.of("Content-Type", "text/html"), 200, LOGIN_PAGE, null);
        case "GET /acme/jwks" -> json(200, new JWKSet(key).toJSONObject());
        case "GET /acme/userinfo" -> userInfo(request);
        case "POST /acme/token" -> token(request);
        default -> protocol.invoke(request);
      };
    } catch (ParseException | JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  private OAuth2HttpResponse token(OAuth2HttpRequest request) throws ParseException, JOSEException {
    if (!basicAuthorization().equals(request.getHeaders().get("Authorization"))) {
      return json(401, Map.of("error", "invalid_client"));
    }
    OAuth2HttpResponse response = protocol.invoke(request);
    if (response.getStatus() != 200) {
      return response;
    }
    Map<String, Object> body = JSONObjectUtils.parse(response.getBody());
    JWTClaimsSet issued = SignedJWT.parse(String.valueOf(body.get("id_token"))).getJWTClaimsSet();
    Map<String, Object> person = people.get(issued.getSubject());
    if (person == null) {
      return json(400, Map.of("error", "invalid_grant"));
    }
    JWTClaimsSet.Builder claims = new JWTClaimsSet.Builder(issued);
    person.forEach(claims::claim);
    body.put("id_token", tokenWriter.write(claims.build()));
    responseEdit.accept(body);
    if (request.grantType().equals(GrantType.REFRESH_TOKEN)) {
      refreshes.incrementAndGet();
    }
    return json(200, body);
  }

  private OAuth2HttpResponse userInfo(OAuth2HttpRequest request) throws ParseException {
    String token = String.valueOf(request.getHeaders().get("Authorization")).replace("Bearer ", "");
    String subject = SignedJWT.parse(token).getJWTClaimsSet().getSubject();
    Map<String, Object> claims = new HashMap<>(people.getOrDefault(subject, Map.of()));
    claims.put("sub", subject);
    return json(200, claims);
  }

  private static OAuth2HttpResponse json(int status, Map<String, ?> body) {
    Headers headers = Headers.of("Content-Type", "application/json");
    return new OAuth2HttpResponse(headers, status, JSONObjectUtils.toJSONString(body), null);
  }

  private static ECKey newKey() {
    try {
      return new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate();
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
