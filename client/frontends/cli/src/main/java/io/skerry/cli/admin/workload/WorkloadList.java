package io.skerry.cli.admin.workload;

import io.skerry.cli.admin.credential.CredentialList;
import io.skerry.proto.types.CredentialKind;
import picocli.CommandLine.Command;

/// Lists workload bindings.
@Command(
    name = "list",
    header = "List the workload bindings of a user.",
    footer = {"  skerry workload list", "  skerry --as admin workload list --all --json"})
final class WorkloadList extends CredentialList {
  WorkloadList() {
    super(CredentialKind.WORKLOAD);
  }
}
