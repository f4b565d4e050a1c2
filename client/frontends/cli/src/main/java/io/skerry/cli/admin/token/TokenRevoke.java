package io.skerry.cli.admin.token;

import io.skerry.cli.admin.credential.CredentialRevoke;
import io.skerry.proto.types.CredentialKind;
import picocli.CommandLine.Command;

/// Revokes an access token.
@Command(
    name = "revoke",
    header = "Revoke an access token. Takes effect within a minute.",
    footer = {"  skerry token revoke 5d0f3c9a71b2e846"})
public final class TokenRevoke extends CredentialRevoke {
  public TokenRevoke() {
    super(CredentialKind.TOKEN);
  }
}
