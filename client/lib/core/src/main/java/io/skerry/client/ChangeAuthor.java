package io.skerry.client;

import io.skerry.proto.types.CredentialKind;
import java.util.Optional;

/// Who made a change, with the names of that time.
///
/// @param user on a multi-user mount, the user of the calling process
/// @param device empty for the changes of servers, and for those made before Skerry 0.2.0
public record ChangeAuthor(String user, Optional<Device> device) {
  /// The device, key, token or browser session with which the user connected.
  ///
  /// @param note its description, which for a device is its host name by default
  public record Device(CredentialKind kind, String id, String note) {}
}
