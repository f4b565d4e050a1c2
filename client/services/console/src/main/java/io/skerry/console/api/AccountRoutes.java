package io.skerry.console.api;

import io.skerry.client.Skerry;
import io.skerry.client.admin.AccountChange.Kind;
import io.skerry.client.admin.CredentialRevocation;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.Credentials;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.admin.NewS3Key;
import io.skerry.client.admin.S3GatewayAddress;
import io.skerry.client.spi.Scopes;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Call;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Labeled;
import io.skerry.proto.types.TokenScope;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The credentials of the caller, for the Account page, or of any user, for administrators.
public final class AccountRoutes {
  record Account(List<CredentialStatus> credentials, Optional<String> consoleUrl) {}

  record Target(CredentialKind kind, String id) {}

  /// @param days the lifetime; 0 for an S3 key that does not expire
  /// @param path the only accessible directory, or `/`
  record Terms(String note, int days, String path, boolean readOnly) {}

  record Key(
      String accessKeyId,
      String secret,
      Optional<String> endpoint,
      Optional<String> certificate,
      String profile,
      List<String> mirrorWarnings) {}

  record Token(String token, CredentialStatus status, List<String> mirrorWarnings) {}

  private final Skerry skerry;

  public AccountRoutes(Skerry skerry) {
    this.skerry = skerry;
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.get("/api/credentials", call -> account(call.optionalQuery("user").orElse("")));
    routes.get("/api/credentials/revocation", this::preview);
    routes.post("/api/credentials/revoke", call -> revoke(call.json(Target.class)));
    routes.post("/api/credentials/s3-key", call -> createKey(call.json(Terms.class)));
    routes.post("/api/credentials/token", call -> createToken(call.json(Terms.class)));
  }

  private Credentials credentials() {
    return skerry.cluster().credentials();
  }

  private Account account(String user) throws IOException {
    List<CredentialStatus> all = new ArrayList<>();
    for (CredentialKind kind : CredentialKind.values()) {
      all.addAll(credentials().list(kind, user));
    }
    return new Account(all, credentials().consoleUrl());
  }

  private CredentialRevocation preview(Call call) throws IOException {
    CredentialKind kind =
        Labeled.parse(CredentialKind.class, call.query("kind"))
            .orElseThrow(() -> ApiException.badRequest("Unknown kind of credential"));
    return credentials().previewRevocation(kind, call.query("id"));
  }

  private CredentialRevocation revoke(Target target) throws IOException {
    return credentials().revoke(target.kind(), target.id());
  }

  private Key createKey(Terms terms) throws IOException {
    Optional<String> certificate = credentials().s3Gateway().flatMap(S3GatewayAddress::certificate);
    NewS3Key key =
        credentials().createS3Key("", terms.note(), Duration.ofDays(terms.days()), scope(terms));
    return new Key(
        key.accessKeyId(),
        key.secretAccessKey(),
        key.endpoint(),
        certificate,
        key.awsProfile("skerry"),
        warnings(Kind.CREATE_S3_KEY, key.status()));
  }

  private Token createToken(Terms terms) throws IOException {
    if (terms.days() == 0) {
      throw ApiException.badRequest("An access token must expire");
    }
    NewAccessToken token =
        skerry
            .cluster()
            .createAccessToken("", terms.note(), Duration.ofDays(terms.days()), scope(terms));
    return new Token(token.text(), token.status(), warnings(Kind.CREATE_TOKEN, token.status()));
  }

  private List<String> warnings(Kind kind, CredentialStatus created) throws IOException {
    return credentials().mirrorWarnings(kind.of("").withScope(created.scope()));
  }

  private TokenScope scope(Terms terms) throws IOException {
    return Scopes.of(skerry.files(), terms.path(), terms.readOnly());
  }
}
