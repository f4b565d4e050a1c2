package io.skerry.cli.admin.namespace;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.proto.health.AsyncSiteStatus;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.settings.NamespaceSetting;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the namespaces.
@Command(
    name = "list",
    header = "List the namespaces.",
    footer = {"  skerry namespace list", "  skerry namespace list --json"})
public final class NamespaceList extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<NamespaceStatus> namespaces = cluster.namespaces();
    if (json) {
      terminal().json(namespaces.stream().map(NamespaceList::json).toList());
      return;
    }
    Table table =
        new Table(
            "NAMESPACE",
            "OWNER",
            "USER GROUP",
            "MODE",
            "REPLICAS",
            "MIN REPLICAS",
            "METADATA GROUP");
    for (NamespaceStatus namespace : namespaces) {
      table.row(
          '/' + namespace.name(),
          namespace.owner(),
          namespace.group(),
          octal(namespace),
          namespace.get(NamespaceSetting.REPLICAS),
          namespace.get(NamespaceSetting.MIN_REPLICAS),
          namespace.metadataGroup());
    }
    table.print(terminal());
  }

  private static Map<String, Object> asyncSiteJson(AsyncSiteStatus site) {
    return Json.object(
        "site",
        site.site(),
        "backlogBytes",
        site.backlogBytes(),
        "backlogSeconds",
        site.backlogSeconds(),
        "lowerBound",
        site.lowerBound(),
        "recoveryPoint",
        site.recoveryPoint().map(AsyncSiteStatus.RecoveryPoint::snapshot),
        "recoveryPointTime",
        site.recoveryPoint().map(it -> it.time().toString()),
        "warnings",
        site.warnings().stream().map(HealthNotice::line).toList());
  }

  static String octal(NamespaceStatus namespace) {
    return String.format(Locale.ROOT, "%03o", namespace.mode());
  }

  static Map<String, Object> json(NamespaceStatus namespace) {
    Map<String, Object> roles = new LinkedHashMap<>();
    namespace.roles().forEach((grantee, role) -> roles.put(grantee, role.toString()));
    return Json.object(
        "id",
        namespace.id(),
        "name",
        namespace.name(),
        "owner",
        namespace.owner(),
        "group",
        namespace.group(),
        "mode",
        octal(namespace),
        "metadataGroup",
        namespace.metadataGroup(),
        "blockBytes",
        namespace.blockBytes(),
        "chunkBytes",
        namespace.chunkBytes(),
        "settings",
        namespace.settings().texts(),
        "roles",
        roles,
        "mirrors",
        namespace.mirrorRoles(),
        "asyncSites",
        namespace.asyncSiteStatus().stream().map(NamespaceList::asyncSiteJson).toList(),
        "historyBytes",
        namespace.historyBytes(),
        "historyRows",
        namespace.historyRows(),
        "erasureCodedBytes",
        namespace.erasureCodedBytes(),
        "transcodeRemainingBytes",
        namespace.transcodeBytes());
  }
}
