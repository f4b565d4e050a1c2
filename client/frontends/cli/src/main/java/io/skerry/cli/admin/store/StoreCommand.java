package io.skerry.cli.admin.store;

import picocli.CommandLine.Command;

/// Parent of the commands for external stores.
@Command(
    name = "store",
    header = "Manage S3 buckets and directories for backups and cold data.",
    subcommands = {StoreAdd.class, StoreList.class, StoreShow.class, StoreRemove.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin store add cold s3://acme-skerry/prod",
      "  skerry --as admin store add nas file:/mnt/nas/skerry",
      "  skerry --as admin store list"
    })
public final class StoreCommand {}
