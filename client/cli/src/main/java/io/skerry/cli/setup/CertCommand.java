package io.skerry.cli.setup;

import picocli.CommandLine.Command;

/// Parent of the certificate commands.
@Command(
    name = "cert",
    header = "Issue certificates offline to recover from expiry.",
    subcommands = {CertIssue.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry cert issue --offline admin admin /tmp/renewed --master-key /safe/master.key \\",
      "         --from /var/lib/skerry/metadata/data"
    })
public final class CertCommand {}
