package io.skerry.cli.share;

import io.skerry.cli.admin.credential.CredentialRevoke;
import io.skerry.proto.types.CredentialKind;
import picocli.CommandLine.Command;

/// Revokes a share link.
@Command(
    name = "revoke",
    header = "Revoke a share link. Takes effect within seconds.",
    description = "Owners of a namespace can also revoke the links of other users into it.",
    footer = {"  skerry share revoke 5d0f3c9a71b2e846"})
public final class ShareRevoke extends CredentialRevoke {
  public ShareRevoke() {
    super(CredentialKind.LINK);
  }
}
