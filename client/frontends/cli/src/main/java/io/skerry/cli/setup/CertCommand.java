package io.skerry.cli.setup;

import picocli.CommandLine.Command;

/// Parent of the certificate commands.
@Command(
    name = "cert",
    header = "Renew your certificate, or issue one offline after expiry.",
    subcommands = {CertRenew.class, CertIssue.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry cert issue --offline admin admin /tmp/renewed --master-key /safe/master.key \\",
      "         --from /var/lib/skerry/metadata/data"
    })
public final class CertCommand {}
