package io.skerry.cli.admin.token;

import io.skerry.cli.admin.credential.CredentialList;
import io.skerry.proto.types.CredentialKind;
import picocli.CommandLine.Command;

/// Lists access tokens.
@Command(
    name = "list",
    header = "List the access tokens of a user.",
    footer = {"  skerry token list", "  skerry --as admin token list carol --json"})
public final class TokenList extends CredentialList {
  public TokenList() {
    super(CredentialKind.TOKEN);
  }
}
