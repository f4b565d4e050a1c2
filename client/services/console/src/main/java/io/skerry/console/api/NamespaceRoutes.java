package io.skerry.console.api;

import io.skerry.client.AccessChanges;
import io.skerry.client.FileSystem;
import io.skerry.client.HistoryLoss;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Skerry;
import io.skerry.client.SpaceStatus;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.DirectoryQuotaStatus;
import io.skerry.client.admin.NamespaceContents;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.Routes;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The API of the Namespaces page: settings, quotas and grants.
public final class NamespaceRoutes {
  /// A row of the table of settings, from which the page renders its form.
  record Setting(String name, String syntax, List<String> choices, String description) {}

  record Creation(String name, String owner, Map<String, String> settings) {}

  record Update(String name, Map<String, String> settings) {}

  record Grant(String name, String grantee, NamespaceRole role) {}

  record Deletion(String name, int id, boolean recursive) {}

  /// A directory quota, in the syntax of a namespace's quota.
  record Limits(String path, String bytes, String inodes) {}

  /// @param effective the innermost quota, which is an ancestor's if `inherited`
  /// @param limits the directory's own limits
  record DirectoryQuota(
      Optional<DirectoryQuotaStatus> effective, boolean inherited, Limits limits) {}

  private final ClusterAdmin cluster;
  private final FileSystem files;
  private final AccessChanges access;

  public NamespaceRoutes(Skerry skerry) {
    cluster = skerry.cluster();
    files = skerry.files();
    access = new AccessChanges(skerry);
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.get("/api/namespaces", _ -> list());
    routes.get("/api/namespaces/owned", _ -> owned());
    routes.get("/api/namespaces/settings", _ -> settings());
    routes.get("/api/namespaces/usage", _ -> usage());
    routes.get("/api/namespaces/contents", call -> cluster.inspectNamespace(call.query("name")));
    routes.action("/api/namespaces/create", call -> create(call.json(Creation.class)));
    routes.post("/api/namespaces/losses", call -> losses(call.json(Update.class)));
    routes.action("/api/namespaces/update", call -> update(call.json(Update.class)));
    routes.post("/api/namespaces/grant", call -> grant(call.json(Grant.class)));
    routes.action("/api/namespaces/delete", call -> delete(call.json(Deletion.class)));
    routes.get("/api/quota", call -> quota(call.query("path")));
    routes.action("/api/quota", call -> setQuota(call.json(Limits.class)));
  }

  private List<NamespaceStatus> list() throws IOException {
    return cluster.namespaces().stream()
        .sorted(Comparator.comparing(NamespaceStatus::name))
        .toList();
  }

  private List<NamespaceStatus> owned() throws IOException {
    UserAccount user = cluster.whoAmI();
    return list().stream().filter(it -> it.roleOf(user) == NamespaceRole.OWNER).toList();
  }

  private static List<Setting> settings() {
    return NamespaceSetting.all().stream()
        .map(it -> new Setting(it.name(), it.syntax(), it.choices(), it.description()))
        .toList();
  }

  /// Returns usage by namespace ID, except where the caller has no access. Unlike the list, this
  /// needs every metadata group.
  private Map<Integer, SpaceStatus> usage() throws IOException {
    Set<ErrorCode> omitted =
        Set.of(ErrorCode.PERMISSION_DENIED, ErrorCode.ROLE_REFUSED, ErrorCode.NOT_FOUND);
    Map<Integer, SpaceStatus> usage = new HashMap<>();
    for (NamespaceStatus namespace : cluster.namespaces()) {
      try {
        usage.put(namespace.id(), files.space(namespace.name()));
      } catch (SkerryException e) {
        if (!omitted.contains(e.errorCode())) {
          throw e;
        }
      }
    }
    return usage;
  }

  private void create(Creation request) throws IOException {
    cluster.createNamespace(
        NamespaceSpec.of(request.name())
            .withOwner(request.owner())
            .with(NamespaceSettings.parse(request.settings())));
  }

  private List<HistoryLoss> losses(Update request) throws IOException {
    NamespaceSettings changes = NamespaceSettings.parse(request.settings());
    return HistoryLoss.predict(files, cluster.namespace(request.name()), changes);
  }

  private void update(Update request) throws IOException {
    cluster.updateNamespace(request.name(), NamespaceSettings.parse(request.settings()));
  }

  private AccessChanges.GrantResult grant(Grant request) throws IOException {
    return access.grantRole(request.name(), request.grantee(), request.role());
  }

  private void delete(Deletion request) throws IOException {
    NamespaceContents contents = cluster.inspectNamespace(request.name());
    if (contents.id() != request.id()) {
      throw new SkerryException(
          ErrorCode.STALE,
          "",
          "/" + request.name() + " is now a different namespace; reload the page");
    }
    cluster.deleteNamespace(contents, request.recursive());
  }

  private DirectoryQuota quota(String path) throws IOException {
    long inode = files.stat(path, LinkPolicy.FOLLOW).inode();
    Optional<DirectoryQuotaStatus> effective = files.quotas().lookup(path);
    Optional<DirectoryQuotaStatus> own = effective.filter(it -> it.inode() == inode);
    return new DirectoryQuota(
        effective,
        !own.equals(effective),
        new Limits(
            path,
            NamespaceSetting.QUOTA_BYTES.format(
                own.map(DirectoryQuotaStatus::quotaBytes).orElse(0L)),
            NamespaceSetting.QUOTA_INODES.format(
                own.map(DirectoryQuotaStatus::quotaInodes).orElse(0L))));
  }

  private void setQuota(Limits limits) throws IOException {
    long bytes = NamespaceSetting.QUOTA_BYTES.parse(limits.bytes());
    files.quotas().set(limits.path(), bytes, NamespaceSetting.QUOTA_INODES.parse(limits.inodes()));
  }
}
