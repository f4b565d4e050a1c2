package io.skerry.client.admin;

import java.util.List;

/// The result of [Credentials#revoke]. The lists are empty if the first response was lost.
///
/// @param revoked the named credential, followed by the tokens and keys that were created from it
/// @param invitations the holders of the unused join tokens that were cancelled, as `ROLE/NAME`
/// @param invitedDevices the devices that joined by its invitation, which remain valid
/// @param primarySites the sites that this cluster is a mirror replica of. If they know the
///   credential, it works there until it is revoked there too, or this cluster becomes the primary.
public record CredentialRevocation(
    List<CredentialStatus> revoked,
    List<String> invitations,
    List<CredentialStatus> invitedDevices,
    List<String> primarySites) {
  public CredentialRevocation {
    revoked = List.copyOf(revoked);
    invitations = List.copyOf(invitations);
    invitedDevices = List.copyOf(invitedDevices);
    primarySites = List.copyOf(primarySites);
  }
}
