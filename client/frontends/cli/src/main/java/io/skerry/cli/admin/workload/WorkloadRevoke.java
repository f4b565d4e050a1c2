package io.skerry.cli.admin.workload;

import io.skerry.cli.admin.credential.CredentialRevoke;
import io.skerry.proto.types.CredentialKind;
import picocli.CommandLine.Command;

/// Revokes a workload binding.
@Command(
    name = "revoke",
    header = "Revoke a binding and its temporary S3 keys. Takes effect within a minute.",
    footer = {"  skerry workload revoke 5d0f3c9a71b2e846"})
final class WorkloadRevoke extends CredentialRevoke {
  WorkloadRevoke() {
    super(CredentialKind.WORKLOAD);
  }
}
