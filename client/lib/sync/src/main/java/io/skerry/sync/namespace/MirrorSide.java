package io.skerry.sync.namespace;

import io.skerry.client.Skerry;
import io.skerry.sync.AccountTranslation;

/// A namespace in one cluster.
///
/// @param client has full rights in the namespace
/// @param namespace its name, without a slash
public record MirrorSide(Skerry client, String namespace, AccountTranslation accounts) {
  /// Creates a side whose accounts have the same names as the other side's.
  public MirrorSide(Skerry client, String namespace) {
    this(client, namespace, AccountTranslation.NONE);
  }
}
