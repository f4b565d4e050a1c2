package io.skerry.cli.admin.token;

import picocli.CommandLine.Command;

/// Commands about tokens to join with and to act by.
@Command(
    name = "token",
    header = "Create tokens to join with, and create, list, show and revoke access tokens.",
    subcommands = {TokenCreate.class, TokenList.class, TokenShow.class, TokenRevoke.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin token create user carol",
      "  skerry --as admin token create storage s9 --site b",
      "  skerry token create access --valid 480 --note 'nightly report'"
    })
public final class TokenCommand {}
