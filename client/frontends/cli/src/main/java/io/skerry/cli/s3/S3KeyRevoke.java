package io.skerry.cli.s3;

import io.skerry.cli.admin.credential.CredentialRevoke;
import io.skerry.proto.types.CredentialKind;
import picocli.CommandLine.Command;

/// Revokes an S3 key.
@Command(
    name = "revoke",
    header = "Revoke an S3 key and the URLs it has signed. Takes effect within a minute.",
    footer = {"  skerry s3 key revoke SKRY5D0F3C9A71B2E846"})
public final class S3KeyRevoke extends CredentialRevoke {
  public S3KeyRevoke() {
    super(CredentialKind.S3_KEY);
  }
}
