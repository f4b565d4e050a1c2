package io.skerry.metadata.security;

import java.security.GeneralSecurityException;

/// A key that wraps the keys of namespaces and the cluster's other secrets: one of a file, or one
/// that a key service keeps.
public interface MasterKey {
  /// By which people and servers tell it from others.
  String name();

  /// Wraps a secret of any length.
  ///
  /// @throws KeyServiceException if a key service does not answer, or refuses
  byte[] wrap(byte[] secret);

  /// @throws GeneralSecurityException if it was wrapped by another key, or is damaged
  /// @throws KeyServiceException if a key service does not answer, or refuses
  byte[] unwrap(byte[] wrapped) throws GeneralSecurityException;

  /// Whether it has versions of its own, so that wrapping anew makes sense without another key.
  default boolean renewable() {
    return false;
  }

  /// What this key has wrapped, under its newest version.
  ///
  /// @throws GeneralSecurityException as above
  default byte[] rewrap(byte[] wrapped) throws GeneralSecurityException {
    return wrap(unwrap(wrapped));
  }
}
