package io.skerry.console.files;

import io.skerry.client.AccessChanges;
import io.skerry.client.ShareStatus;
import io.skerry.client.Skerry;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Lists, adds and removes the shares of files and directories, as `skerry share` does.
final class ShareRoutes {

  /// @param grantee `user:NAME` or `group:NAME`
  record Addition(String path, String grantee, NamespaceRole role) {}

  record Removal(String path, String grantee) {}

  /// @param groups without the users' primary groups
  record Grantees(List<String> users, List<String> groups) {}

  private final Skerry skerry;
  private final AccessChanges changes;

  ShareRoutes(Skerry skerry) {
    this.skerry = skerry;
    this.changes = new AccessChanges(skerry);
  }

  void register(Routes routes) {
    routes.get("/api/shares", call -> list(ClusterPath.of(call)));
    routes.get("/api/shares/grantees", _ -> grantees());
    routes.post("/api/shares/add", call -> add(call.json(Addition.class)));
    routes.post("/api/shares/remove", call -> remove(call.json(Removal.class)));
  }

  /// Returns the shares at and above a path.
  private List<ShareStatus> list(ClusterPath path) throws SkerryException {
    return skerry.files().shares().covering(path.text()).stream()
        .filter(it -> it.path().isPresent())
        .toList();
  }

  private Grantees grantees() throws SkerryException {
    List<UserAccount> users = skerry.cluster().users();
    Set<String> primary = users.stream().map(UserAccount::group).collect(Collectors.toSet());
    return new Grantees(
        users.stream().map(UserAccount::name).toList(),
        skerry.cluster().groups().stream()
            .map(UserGroup::name)
            .filter(it -> !primary.contains(it))
            .toList());
  }

  private AccessChanges.ShareResult add(Addition request) throws SkerryException {
    return changes.share(
        ClusterPath.parse(request.path()).text(), request.grantee(), request.role(), _ -> {});
  }

  private AccessChanges.ShareResult remove(Removal request) throws SkerryException {
    String path = ClusterPath.parse(request.path()).text();
    return changes
        .unshare(path, request.grantee(), _ -> {})
        .orElseThrow(() ->
            SkerryException.of(
                ErrorCode.NOT_FOUND, path, "is not shared with " + request.grantee()));
  }
}
