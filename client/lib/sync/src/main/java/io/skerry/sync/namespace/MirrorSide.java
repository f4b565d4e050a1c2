package io.skerry.sync.namespace;

import io.skerry.client.EntrySharing;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.sync.AccountTranslation;
import java.util.Optional;

/// A namespace in one cluster.
///
/// @param client has full rights in the namespace
/// @param namespace its name, without a slash
public record MirrorSide(Skerry client, String namespace, AccountTranslation accounts) {
  /// Creates a side whose accounts have the same names as the other side's.
  public MirrorSide(Skerry client, String namespace) {
    this(client, namespace, AccountTranslation.NONE);
  }

  /// Returns the sharing of the namespace's root; empty until the cluster's upgrade from 0.1.0 has
  /// been finalized, because it can store none.
  public Optional<EntrySharing> rootSharing() throws SkerryException {
    return TreeView.live(this).stat("").sharing();
  }
}
