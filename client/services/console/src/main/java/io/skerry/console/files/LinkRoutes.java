package io.skerry.console.files;

import io.skerry.client.NewLink;
import io.skerry.client.Shares;
import io.skerry.client.Skerry;
import io.skerry.client.admin.Credentials;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.CredentialKind;
import java.time.Duration;
import java.util.Optional;

/// Creates, lists and revokes share links.
final class LinkRoutes {
  /// @param refusal why the user cannot create a link
  record Check(Optional<String> refusal) {}

  /// @param password empty for none
  record Creation(String path, int days, String password, String note) {}

  record Created(String url, String id) {}

  record Revocation(String id) {}

  private final Shares shares;
  private final Credentials credentials;

  LinkRoutes(Skerry skerry) {
    this.shares = skerry.files().shares();
    this.credentials = skerry.cluster().credentials();
  }

  void register(Routes routes) {
    routes.get("/api/links", call -> shares.links(ClusterPath.of(call).text()));
    routes.get(
        "/api/links/check", call -> new Check(shares.linkRefusal(ClusterPath.of(call).text())));
    routes.post("/api/links/create", call -> create(call.json(Creation.class)));
    routes.post(
        "/api/links/revoke",
        call -> credentials.revoke(CredentialKind.LINK, call.json(Revocation.class).id()));
  }

  private Created create(Creation request) throws SkerryException {
    if (request.days() < 1) {
      throw ApiException.badRequest("A link must be valid for at least a day");
    }
    NewLink created =
        shares.createLink(
            ClusterPath.parse(request.path()).text(),
            Duration.ofDays(request.days()),
            request.password(),
            request.note());
    return new Created(created.url(), created.link().id());
  }
}
