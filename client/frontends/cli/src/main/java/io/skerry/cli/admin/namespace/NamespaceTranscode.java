package io.skerry.cli.admin.namespace;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.json.Json;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.ErasureScheme;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Starts or stops converting erasure-coded data to the namespace's current scheme.
@Command(
    name = "transcode",
    header = "Convert erasure-coded data to the current scheme, or back to replicas.",
    description = {
      "Workers rewrite the data as replicas and encode it again if erasure-coding is set. Files"
          + " remain available. Use skerry health to see progress.",
      "Transcoding needs extra space: clones stop sharing data, and backups retain the old shards"
          + " until they expire. It pauses while too few storage nodes have 10 percent free space."
    },
    footer = {
      "  skerry --as admin namespace transcode demo",
      "  skerry --as admin namespace transcode demo --stop"
    })
public final class NamespaceTranscode extends AdminCommand {

  private record Result(String name, boolean transcoding, long remainingBytes) {}

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Option(
      names = "--stop",
      description = "Stop transcoding and leave the remaining data unchanged.")
  private boolean stop;

  @Parameters(paramLabel = "NAME", description = "Name of the namespace.")
  private String name = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    NamespaceStatus found = NamespaceShow.find(cluster, name);
    long bytes = stop ? cluster.stopTranscode(found.name()) : cluster.startTranscode(found.name());
    Result response = new Result(found.name(), !stop && bytes != 0, bytes);
    printLine(json ? Json.text(response) : "/" + found.name() + ": " + summary(found, bytes));
  }

  private String summary(NamespaceStatus namespace, long bytes) {
    String size = "up to " + Quantity.formatBytes(bytes);
    if (stop) {
      return bytes == 0 ? "no transcoding in progress" : "stopped; " + size + " left unconverted";
    }
    String target =
        namespace
            .get(NamespaceSetting.ERASURE_CODING)
            .map(ErasureScheme::toString)
            .orElse("replicas");
    return bytes == 0
        ? "no erasure-coded data to transcode"
        : "transcoding " + size + " to " + target + "; for progress, see: skerry health";
  }
}
