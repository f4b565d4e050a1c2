package io.skerry.cli.s3;

import io.skerry.cli.admin.credential.CredentialList;
import io.skerry.proto.types.CredentialKind;
import picocli.CommandLine.Command;

/// Lists S3 keys.
@Command(
    name = "list",
    header = "List the S3 keys of a user.",
    footer = {"  skerry s3 key list", "  skerry --as admin s3 key list --all --json"})
public final class S3KeyList extends CredentialList {
  public S3KeyList() {
    super(CredentialKind.S3_KEY);
  }
}
