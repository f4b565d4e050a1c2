package io.skerry.client.spi;

import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.util.List;

/// A uid or gid that is or was in use in a cluster, for matching it with an account of the caller's
/// machine. Immutable.
///
/// @param id as in the status and ACLs of files
/// @param claimedId as in `PosixUser`; it differs from `id` at a mirror partner
/// @param name as at the caller's home site; empty if no account of the machine can stand for it
/// @param chosenId the number that an administrator gave the account; 0 if it got one automatically
/// @param own whether this is the caller, or the caller's primary group
public record HostAccount(
    boolean isGroup, int id, int claimedId, String name, int chosenId, boolean own) {
  /// The extension of `FileSystem` that lists the accounts. Thread-safe.
  public interface Source {
    /// Returns the accounts of the cluster that serves a path. Repeated calls are cheap while they
    /// do not change.
    @Routed(NAMESPACE)
    List<HostAccount> list(String path) throws SkerryException;
  }
}
