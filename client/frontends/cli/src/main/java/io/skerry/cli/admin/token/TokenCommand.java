package io.skerry.cli.admin.token;

import picocli.CommandLine.Command;

/// Parent of the join token and access token commands.
@Command(
    name = "token",
    header = "Manage join tokens and access tokens.",
    subcommands = {TokenCreate.class, TokenList.class, TokenShow.class, TokenRevoke.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin token create user carol",
      "  skerry --as admin token create storage s9 --site b",
      "  skerry token create access --ttl 8h --note 'nightly report'"
    })
public final class TokenCommand {}
