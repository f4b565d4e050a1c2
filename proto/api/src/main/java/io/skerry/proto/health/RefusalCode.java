package io.skerry.proto.health;

/// Why a server, or an offline command such as `init`, cannot run. The labels are stable: never
/// rename a constant.
public enum RefusalCode implements DiagnosticCode {
  CONFIGURATION_INVALID(
      "A configuration file is unreadable, or a key or option has an invalid value.",
      "Correct the key or option that the message names."),
  PORT_UNAVAILABLE(
      "The server cannot listen on an address.", "Free the port or correct the listen address."),
  CREDENTIALS_UNUSABLE(
      "A certificate, private key or CA file is missing, unreadable or malformed.",
      "Restore the file, or join again with a new token."),
  CREDENTIALS_MISMATCHED(
      "The certificate does not match the key, the CA or the configured name.",
      "Restore this server's own TLS files, or correct its configuration."),
  KEY_FILE_EXPOSED("Other users can access the private key.", "Run `chmod 600` on the file."),
  CERTIFICATE_EXPIRED(
      "The server's certificate or its CA has expired.",
      "Correct the clock, or [renew the "
          + "certificate](../operations/access-control.md#renew-certificates)."),
  CERTIFICATE_NOT_YET_VALID(
      "The host's clock is earlier than the start of a certificate's validity.",
      "Correct the clock."),
  CLOCK_REJECTED(
      "The node's clock is more than 30 seconds off the cluster's.",
      "Synchronize the host's clock."),
  NODE_REMOVED("The server was permanently removed from the cluster.", "Join under a new name."),
  REJECTED_BY_CLUSTER(
      "The cluster did not admit the server, for example because of a revoked certificate or "
          + "an incompatible version.",
      "Follow the advice in the message."),
  MASTER_KEY_UNREADABLE(
      "The master key file is missing, unreadable, malformed or accessible to other users.",
      "Restore the file with mode 0600, or correct `masterKey`."),
  MASTER_KEY_WRONG(
      "The master key file belongs to another cluster or lacks the current key.",
      "Copy the file from another metadata server."),
  KEY_SERVICE_UNAVAILABLE(
      "The key service that holds the master key did not respond or refused the request.",
      "Check that Vault is reachable and that its token is valid."),
  BOOTSTRAP_FILE_UNUSABLE(
      "The bootstrap file is unreadable or belongs to another cluster.",
      "Use the files that `skerry init` wrote for this server."),
  DIRECTORY_UNUSABLE(
      "A directory is missing or cannot be read or written.",
      "Mount its disk, and check its owner and mode."),
  DIRECTORY_IN_USE(
      "Another server process is using the data directory.",
      "Stop that process or correct `dataDir`."),
  DIRECTORY_FOREIGN(
      "The data directory belongs to another server or cluster, or contains unrelated files.",
      "Mount the right disk or correct `dataDir`."),
  DIRECTORY_EMPTIED(
      "The data directory is empty, but this metadata server has run before.",
      "Mount its volume. If it is lost, [replace the "
          + "server](../operations/scaling.md#add-or-replace-a-metadata-server)."),
  DISK_FULL(
      "The disk is too full for the server to run. No data was lost.",
      "Enlarge it or delete unrelated files, never files in the data directory."),
  FORMAT_INCOMPATIBLE(
      "An incompatible version of Skerry wrote the data.",
      "See [Compatibility](compatibility.md)."),
  METADATA_UNUSABLE(
      "This server's replica of a metadata group is corrupt, incomplete or belongs to another"
          + " group.",
      "Follow the advice in the message. See also [Corrupt "
          + "metadata](../operations/troubleshooting.md#corrupt-metadata)."),
  CHUNK_STORE_UNUSABLE(
      "A storage node's chunk store or identity file is missing or corrupt.",
      "If the disk is faulty, replace it and start with an empty directory. Keep the old disk"
          + " until repair finishes."),
  INTERRUPTED("The server was stopped while it was starting.", "Start it again."),
  OUTPUT_REFUSED(
      "An offline command would overwrite a file or write into a data directory.",
      "Specify a new path elsewhere."),
  REQUEST_INVALID(
      "An offline command was given a name, setting or change that is not possible.",
      "Correct the arguments."),
  OFFLINE_COMMAND_FAILED(
      "An offline command could not read its input or write its result.",
      "Correct the cause that the message names, and repeat the command.");

  private final String meaning;
  private final String remedy;

  RefusalCode(String meaning, String remedy) {
    this.meaning = meaning;
    this.remedy = remedy;
  }

  @Override
  public String meaning() {
    return meaning;
  }

  @Override
  public String remedy() {
    return remedy;
  }

  @Override
  public String toString() {
    return label();
  }
}
