package io.skerry.client.admin;

import io.skerry.proto.types.Compression;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// Settings for a new namespace. Immutable; start from [#of]. Zero and empty values select
/// defaults.
///
/// @param name the name, without a leading slash
/// @param owner owner of the root directory; empty for the caller
/// @param group user group of the root directory; empty for the owner's
/// @param mode permission bits of the root directory; 0 for 0755
/// @param replicas number of replicas per chunk
/// @param minReplicas number of replicas that a commit waits for
/// @param blockBytes block size, the unit of encryption and random reads
/// @param chunkBytes maximum chunk size, the unit of replication
/// @param inlineBytes maximum size of files stored inline in the metadata; 0 disables inlining
/// @param compression compression for new data
/// @param sites site constraint for replicas
/// @param asyncSites sites of the constraint that writes neither send to nor wait for
/// @param dedicatedGroup whether the namespace gets a dedicated metadata group
/// @param defaultRole the role of `everybody`
/// @param history whether the trash and file versions are enabled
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
    List<String> asyncSites,
    boolean dedicatedGroup,
    NamespaceRole defaultRole,
    boolean history) {

  /// Returns a spec with default settings: the namespace is private to its owner, and keeps deleted
  /// files and 100 versions per file for 30 days.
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
        List.of(),
        false,
        NamespaceRole.NONE,
        true);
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

  /// Returns a spec with `count` replicas, of which a commit waits for `minCount`.
  public NamespaceSpec withReplicas(int count, int minCount) {
    return with(
        it -> {
          it.replicas = count;
          it.minReplicas = minCount;
        });
  }

  /// Returns a spec with these block and chunk sizes, in bytes.
  public NamespaceSpec withSizes(int blockSize, int chunkSize) {
    return with(
        it -> {
          it.blockBytes = blockSize;
          it.chunkBytes = chunkSize;
        });
  }

  /// Returns a spec with this maximum size for inline files; 0 disables inlining.
  public NamespaceSpec withInline(int bytes) {
    return with(it -> it.inlineBytes = OptionalInt.of(bytes));
  }

  public NamespaceSpec withCompression(Compression value) {
    return with(it -> it.compression = Optional.of(value));
  }

  /// Returns a spec that restricts replicas to these sites, even during repair. This also sets the
  /// replica count.
  public NamespaceSpec withSites(SiteReplicas value) {
    return with(it -> it.sites = value);
  }

  /// Returns a spec in which these sites receive their replicas in the background. The other sites
  /// of [#withSites] must supply `minReplicas`.
  public NamespaceSpec withAsyncSites(List<String> value) {
    return with(it -> it.asyncSites = List.copyOf(value));
  }

  /// Returns a spec with or without a dedicated metadata group, which isolates the namespace from
  /// the load of others and allows separate leader and voter placement. This cannot be changed
  /// later.
  public NamespaceSpec withDedicatedGroup(boolean value) {
    return with(it -> it.dedicatedGroup = value);
  }

  /// Returns a spec in which every user of the cluster has this role, which must not be `OWNER`.
  public NamespaceSpec withDefaultRole(NamespaceRole value) {
    return with(it -> it.defaultRole = value);
  }

  /// Returns a spec with or without the trash and file versions.
  public NamespaceSpec withHistory(boolean value) {
    return with(it -> it.history = value);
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
        it.asyncSites,
        it.dedicatedGroup,
        it.defaultRole,
        it.history);
  }

  /// A mutable copy for the `with` methods.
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
    private List<String> asyncSites = asyncSites();
    private boolean dedicatedGroup = dedicatedGroup();
    private NamespaceRole defaultRole = defaultRole();
    private boolean history = history();
  }
}
