package io.skerry.cli.s3;

import picocli.CommandLine.Command;

/// Parent of the S3 commands.
@Command(
    name = "s3",
    header = "Serve files over the S3 protocol, and manage keys and buckets.",
    subcommands = {
      S3KeyCommand.class,
      S3Certificate.class,
      S3Export.class,
      S3Unexport.class,
      S3List.class,
      S3Serve.class
    },
    footerHeading = "%nExamples:%n",
    footer = {"  skerry s3 key create", "  skerry s3 export /data/team team"})
public final class S3Command {}
