package io.skerry.storage.chunk;

import io.skerry.proto.types.ErasureScheme;
import java.util.List;
import java.util.Optional;

/// An instruction to copy a chunk that this node lacks from a member that has it.
///
/// @param length bytes of plaintext
/// @param checksum CRC-32C of all sealed blocks in order
/// @param replace whether a copy here that is another one or damaged shall go, once a source has
///   shown a good one
/// @param rebuild of a fragment: what it can be made of
public record ReplicationTask(
    ChunkKey key,
    int epoch,
    int length,
    int checksum,
    boolean replace,
    List<Source> sources,
    Optional<Rebuild> rebuild) {
  public ReplicationTask {
    sources = List.copyOf(sources);
  }

  /// One that can only be copied.
  public ReplicationTask(
      ChunkKey key, int epoch, int length, int checksum, boolean replace, List<Source> sources) {
    this(key, epoch, length, checksum, replace, sources, Optional.empty());
  }

  /// The same for a node whose copy is not good.
  public ReplicationTask replacing() {
    return new ReplicationTask(key, epoch, length, checksum, true, sources, rebuild);
  }

  /// Fragments of the same chunk, of which as many as there are of data make the wanted one.
  public record Rebuild(ErasureScheme coding, int wanted, List<Fragment> shards) {
    public Rebuild {
      shards = List.copyOf(shards);
    }
  }

  /// A fragment, and how to read it where it is.
  public record Fragment(int number, ReplicationTask order) {
    /// The same without its first source, if it has another.
    public Optional<Fragment> elsewhere() {
      List<Source> others = order.sources.stream().skip(1).toList();
      ReplicationTask next =
          new ReplicationTask(
              order.key, order.epoch, order.length, order.checksum, order.replace, others);
      return others.isEmpty() ? Optional.empty() : Optional.of(new Fragment(number, next));
    }
  }

  /// A member that may have the chunk, and the right to read it there.
  public record Source(String name, String address, PresentedCapability capability) {}
}
