package io.skerry.client;

import io.skerry.proto.types.Compression;
import io.skerry.proto.types.SiteCopies;
import java.util.Optional;
import java.util.OptionalInt;

/// A namespace to be created; 0 and empty stand for the cluster's defaults.
///
/// @param owner name of the user who owns the root directory; empty: the caller
/// @param group of the root directory; empty: the owner's
/// @param mode of the root directory; 0: 0755
/// @param inlineBytes size up to which the metadata service keeps a file's bytes itself; 0: never
/// @param compression of what is written
/// @param sites where the copies lie, for ever
public record NamespaceSpec(
    String name,
    String owner,
    String group,
    int mode,
    int copies,
    int minCopies,
    int blockBytes,
    int chunkBytes,
    OptionalInt inlineBytes,
    Optional<Compression> compression,
    SiteCopies sites) {

  public static NamespaceSpec of(String name) {
    return new NamespaceSpec(
        name, "", "", 0, 0, 0, 0, 0, OptionalInt.empty(), Optional.empty(), SiteCopies.ANYWHERE);
  }

  public NamespaceSpec withOwner(String value) {
    return new NamespaceSpec(
        name,
        value,
        group,
        mode,
        copies,
        minCopies,
        blockBytes,
        chunkBytes,
        inlineBytes,
        compression,
        sites);
  }

  public NamespaceSpec withGroup(String value) {
    return new NamespaceSpec(
        name,
        owner,
        value,
        mode,
        copies,
        minCopies,
        blockBytes,
        chunkBytes,
        inlineBytes,
        compression,
        sites);
  }

  public NamespaceSpec withMode(int value) {
    return new NamespaceSpec(
        name,
        owner,
        group,
        value,
        copies,
        minCopies,
        blockBytes,
        chunkBytes,
        inlineBytes,
        compression,
        sites);
  }

  public NamespaceSpec withCopies(int wanted, int toWaitFor) {
    return new NamespaceSpec(
        name,
        owner,
        group,
        mode,
        wanted,
        toWaitFor,
        blockBytes,
        chunkBytes,
        inlineBytes,
        compression,
        sites);
  }

  public NamespaceSpec withSizes(int ofBlock, int ofChunk) {
    return new NamespaceSpec(
        name,
        owner,
        group,
        mode,
        copies,
        minCopies,
        ofBlock,
        ofChunk,
        inlineBytes,
        compression,
        sites);
  }

  /// @param bytes 0: storage nodes take everything
  public NamespaceSpec withInline(int bytes) {
    return new NamespaceSpec(
        name,
        owner,
        group,
        mode,
        copies,
        minCopies,
        blockBytes,
        chunkBytes,
        OptionalInt.of(bytes),
        compression,
        sites);
  }

  public NamespaceSpec withCompression(Compression value) {
    return new NamespaceSpec(
        name,
        owner,
        group,
        mode,
        copies,
        minCopies,
        blockBytes,
        chunkBytes,
        inlineBytes,
        Optional.of(value),
        sites);
  }

  /// Binds contents to sites: no copy is ever made elsewhere, not in repair either. Says how many
  /// copies there are, too.
  public NamespaceSpec withSites(SiteCopies value) {
    return new NamespaceSpec(
        name,
        owner,
        group,
        mode,
        copies,
        minCopies,
        blockBytes,
        chunkBytes,
        inlineBytes,
        compression,
        value);
  }
}
