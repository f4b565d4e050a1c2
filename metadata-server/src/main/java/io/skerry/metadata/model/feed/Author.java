package io.skerry.metadata.model.feed;

import io.skerry.proto.types.CredentialKind;
import java.util.Optional;

/// The user who makes a change, and the credential with which the user connected. Names are
/// recorded as they were, because the account or credential may be gone when they are read.
///
/// @param user on a multi-user mount, the impersonated user
public record Author(String user, Optional<Device> device) {
  /// Stands for the service itself, and for events from before format level 2.
  public static final Author UNKNOWN = new Author("", Optional.empty());

  /// A device, key, token or browser session.
  ///
  /// @param note its description, which for a device is its host name by default
  public record Device(CredentialKind kind, String id, String note) {}
}
