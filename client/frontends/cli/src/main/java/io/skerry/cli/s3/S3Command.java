package io.skerry.cli.s3;

import picocli.CommandLine.Command;

/// Parent of the S3 commands.
@Command(
    name = "s3",
    header = "Serve files over the S3 protocol, and manage keys and buckets.",
    subcommands = {S3KeyCommand.class},
    footerHeading = "%nExamples:%n",
    footer = {"  skerry s3 key create"})
public final class S3Command {}
