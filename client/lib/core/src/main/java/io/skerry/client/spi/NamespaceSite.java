package io.skerry.client.spi;

import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.Handover;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The cluster that serves a namespace until the next handover of its mirror (ADR 0053). A front
/// end that keeps inode IDs, versions or cursors uses [#files], because they mean nothing to
/// another cluster. Thread-safe.
///
/// @param name the cluster's site name, or its ID if the client has learned none
/// @param handovers those that led to this cluster, oldest first; empty if the client does not
///   follow mirrors
/// @param files for paths in this namespace. After a handover, it fails with MOVED, as do its feeds
///   and open files; call [#of] again. That includes an earlier handover that the client learns
///   only from its first response.
/// @param current tests whether the client knows of no later handover, without a request
public record NamespaceSite(
    String name, List<Handover> handovers, FileSystem files, BooleanSupplier current) {
  /// The extension of [FileSystem] that implements [#of].
  public interface Source {
    /// Implements [NamespaceSite#of].
    NamespaceSite of(String path) throws SkerryException;
  }

  public NamespaceSite {
    handovers = List.copyOf(handovers);
  }

  /// Returns the site of a path's namespace, as far as the client knows. Sends no request, except
  /// to log in at a partner.
  ///
  /// @throws SkerryException UNAVAILABLE or TOKEN_REFUSED if that login fails
  public static NamespaceSite of(FileSystem files, String path) throws SkerryException {
    return files.extension(Source.class).of(path);
  }

  /// Returns whether the client knows of no later handover.
  public boolean isCurrent() {
    return current.getAsBoolean();
  }
}
