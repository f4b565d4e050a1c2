package io.skerry.client.admin;

import java.util.List;

/// The result of [Credentials#revoke]. The lists are empty if the first response was lost.
///
/// @param revoked the named credential, followed by those that were created from it
/// @param invitations the holders of the unused join tokens that were cancelled, as `ROLE/NAME`
/// @param invitedDevices what joined by its invitation and remains valid: the devices of other
///   users, and the caller's own
/// @param mirrorWarnings as from [Credentials#mirrorWarnings]: where the credential keeps working
public record CredentialRevocation(
    List<CredentialStatus> revoked,
    List<String> invitations,
    List<CredentialStatus> invitedDevices,
    List<String> mirrorWarnings) {
  public CredentialRevocation {
    revoked = List.copyOf(revoked);
    invitations = List.copyOf(invitations);
    invitedDevices = List.copyOf(invitedDevices);
    mirrorWarnings = List.copyOf(mirrorWarnings);
  }
}
