package io.skerry.metadata.security;

import java.security.GeneralSecurityException;

/// A key that wraps the namespace keys and the cluster's other secrets. It is stored either in a
/// local file or in an external key service.
public interface MasterKey {
  /// Returns the name that identifies this key to operators and servers.
  String name();

  /// Wraps a secret of any length.
  ///
  /// @throws KeyServiceException if the key service is unreachable or rejects the request
  byte[] wrap(byte[] secret);

  /// @throws GeneralSecurityException if the input is corrupt or was wrapped by another key
  /// @throws KeyServiceException if the key service is unreachable or rejects the request
  byte[] unwrap(byte[] wrapped) throws GeneralSecurityException;

  /// Returns whether the key has internal versions, so that it can be rotated in place.
  default boolean isVersioned() {
    return false;
  }

  /// Rewraps a secret with the latest version of this key.
  ///
  /// @throws GeneralSecurityException if the input is corrupt or was wrapped by another key
  default byte[] rewrap(byte[] wrapped) throws GeneralSecurityException {
    return wrap(unwrap(wrapped));
  }
}
