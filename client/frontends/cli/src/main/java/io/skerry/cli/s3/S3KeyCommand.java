package io.skerry.cli.s3;

import picocli.CommandLine.Command;

/// Parent of the S3 key commands.
@Command(
    name = "key",
    header = "Manage the keys with which S3 clients act as a user.",
    subcommands = {S3KeyCreate.class, S3KeyList.class, S3KeyRevoke.class},
    footerHeading = "%nExamples:%n",
    footer = {"  skerry s3 key create", "  skerry s3 key list"})
public final class S3KeyCommand {}
