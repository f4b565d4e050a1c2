package io.skerry.cli.admin.sso;

import picocli.CommandLine.Command;

/// Parent of the single sign-on commands.
@Command(
    name = "sso",
    header = "Let people sign in through an OpenID Connect provider.",
    subcommands = {
      SsoConfigure.class,
      SsoShow.class,
      SsoLink.class,
      SsoUnlink.class,
      SsoRemove.class
    },
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin sso show"})
public final class SsoCommand {}
