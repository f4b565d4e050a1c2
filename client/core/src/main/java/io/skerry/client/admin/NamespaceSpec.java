package io.skerry.client.admin;

import io.skerry.proto.types.Compression;
import io.skerry.proto.types.SiteReplicas;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// A namespace to be created; 0 and empty stand for the cluster's defaults.
///
/// @param owner name of the user who owns the root directory; empty: the caller
/// @param group of the root directory; empty: the owner's
/// @param mode of the root directory; 0: 0755
/// @param inlineBytes size up to which the metadata service keeps a file's bytes itself; 0: never
/// @param compression of what is written
/// @param sites where the copies lie
/// @param ownGroup whether a metadata group is made for it alone
public record NamespaceSpec(
    String name,
    String owner,
    String group,
    int mode,
    int replicas,
    int minReplicas,
    int blockBytes,
    int chunkBytes,
    OptionalInt inlineBytes,
    Optional<Compression> compression,
    SiteReplicas sites,
    boolean ownGroup) {

  public static NamespaceSpec of(String name) {
    return new NamespaceSpec(
        name,
        "",
        "",
        0,
        0,
        0,
        0,
        0,
        OptionalInt.empty(),
        Optional.empty(),
        SiteReplicas.ANYWHERE,
        false);
  }

  public NamespaceSpec withOwner(String value) {
    return with(it -> it.owner = value);
  }

  public NamespaceSpec withGroup(String value) {
    return with(it -> it.group = value);
  }

  public NamespaceSpec withMode(int value) {
    return with(it -> it.mode = value);
  }

  public NamespaceSpec withReplicas(int wanted, int toWaitFor) {
    return with(
        it -> {
          it.replicas = wanted;
          it.minReplicas = toWaitFor;
        });
  }

  public NamespaceSpec withSizes(int ofBlock, int ofChunk) {
    return with(
        it -> {
          it.blockBytes = ofBlock;
          it.chunkBytes = ofChunk;
        });
  }

  /// @param bytes 0: storage nodes take everything
  public NamespaceSpec withInline(int bytes) {
    return with(it -> it.inlineBytes = OptionalInt.of(bytes));
  }

  public NamespaceSpec withCompression(Compression value) {
    return with(it -> it.compression = Optional.of(value));
  }

  /// Binds contents to sites: no copy is ever made elsewhere, not in repair either. Says how many
  /// copies there are, too.
  public NamespaceSpec withSites(SiteReplicas value) {
    return with(it -> it.sites = value);
  }

  /// Whether it gets a Raft group for itself, for ever: other namespaces do not hold its changes
  /// up, and its leader and voters can stand elsewhere than theirs.
  public NamespaceSpec withOwnGroup(boolean value) {
    return with(it -> it.ownGroup = value);
  }

  private NamespaceSpec with(Consumer<Draft> change) {
    Draft it = new Draft();
    change.accept(it);
    return new NamespaceSpec(
        it.name,
        it.owner,
        it.group,
        it.mode,
        it.replicas,
        it.minReplicas,
        it.blockBytes,
        it.chunkBytes,
        it.inlineBytes,
        it.compression,
        it.sites,
        it.ownGroup);
  }

  /// The same values while some are changed.
  private final class Draft {
    private String name = name();
    private String owner = owner();
    private String group = group();
    private int mode = mode();
    private int replicas = replicas();
    private int minReplicas = minReplicas();
    private int blockBytes = blockBytes();
    private int chunkBytes = chunkBytes();
    private OptionalInt inlineBytes = inlineBytes();
    private Optional<Compression> compression = compression();
    private SiteReplicas sites = sites();
    private boolean ownGroup = ownGroup();
  }
}
