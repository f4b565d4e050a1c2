package io.skerry.cli.admin.store;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.StoreSpec;
import io.skerry.client.admin.StoreSummary;
import io.skerry.client.admin.Stores;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Tests and registers an external store.
@Command(
    name = "add",
    header = "Test and add an S3 bucket or a directory.",
    description = {
      "The store is added only if every running server can use it. It receives only encrypted"
          + " data. The bucket must exist; a directory must have the same path on all servers."
          + " If a store has moved, add it again with its new URL or endpoint.",
      "",
      "The servers, not this command, need the S3 credentials: in their environment, or in a file"
          + " in the format of ~/.aws/credentials. That file is conf/store-credentials on each"
          + " server, or keys/store-credentials on a standalone server or local cluster."
    },
    footer = {
      "  skerry --as admin store add cold s3://acme-skerry/prod",
      "  skerry --as admin store add lab s3://skerry --endpoint http://minio:9000",
      "  skerry --as admin store add nas file:/mnt/nas/skerry"
    })
public final class StoreAdd extends AdminCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "Name for the store.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "URL",
      description = "s3://BUCKET/PREFIX or file:/DIRECTORY.")
  private String url = "";

  @Option(
      names = "--endpoint",
      paramLabel = "URL",
      description = "Address of an S3 server other than AWS.")
  private Optional<String> endpoint = Optional.empty();

  @Option(
      names = "--region",
      paramLabel = "REGION",
      description = "S3 region, if that server requires one.")
  private Optional<String> region = Optional.empty();

  @Option(
      names = "--store-site",
      paramLabel = "SITE",
      description = "Site of the store, which lets it hold namespaces restricted to that site.")
  private Optional<String> site = Optional.empty();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    Stores.Added added = cluster.stores().add(new StoreSpec(name, url, endpoint, region, site));
    added.warnings().forEach(warning -> terminal().error("warning: " + warning));
    if (json) {
      terminal().json(added);
      return;
    }
    StoreSummary store = added.store();
    printLine("added store " + name + " at " + store.url() + "; write, read, list and delete work");
    if (store.backups() == 0 && store.namespaces().isEmpty()) {
      printLine("to back up:        " + ShellCommand.of("skerry backup schedule --store %s", name));
      printLine(
          "to move cold data: "
              + ShellCommand.of("skerry namespace set NAME store=%s keep-local=30d", name));
    }
  }
}
