package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.CLUSTER;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.types.SiteLocations;

/// What this cluster and its mirror partners know about each other (ADR 0053). Thread-safe. Methods
/// fail as described in [ClusterAdmin].
public interface Partners {
  /// One side's signed description of its cluster.
  ///
  /// @param statement opaque text for [#update] at the other side; empty if that side has it
  /// @param partnerDigest identifies the other side's statement that this side has; empty if none
  record Description(String statement, String partnerDigest) {}

  /// Returns this cluster and the mirrored namespaces in the caller's scope. Any user may call it.
  @Routed(CLUSTER)
  SiteLocations locateNamespaces() throws SkerryException;

  /// Sets the name by which partners and their users know this cluster. For administrators only.
  ///
  /// @throws SkerryException INVALID_ARGUMENT unless
  ///   [io.skerry.proto.types.PartnerSite#isValidName]
  @Routed(CLUSTER)
  void nameSite(String name) throws SkerryException;

  /// Describes this cluster for the other side of a link. For administrators and the link's
  /// identity.
  ///
  /// @param knownDigest the other side's [Description#partnerDigest]; empty if unknown
  @Routed(CLUSTER)
  Description describe(String namespace, String id, String knownDigest) throws SkerryException;

  /// Stores the other side's description. Only an administrator, or a mirror identity that is still
  /// pairing, can store one that the partner's known CA has not signed.
  ///
  /// @throws SkerryException NOT_PERMITTED if the signature is invalid; VERSION_CONFLICT if a later
  ///   statement is stored
  @Routed(CLUSTER)
  void update(String namespace, String id, String statement) throws SkerryException;
}
