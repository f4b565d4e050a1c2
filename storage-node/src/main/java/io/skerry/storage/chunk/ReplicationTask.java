package io.skerry.storage.chunk;

import io.skerry.proto.types.ErasureScheme;
import java.util.List;
import java.util.Optional;

/// A task to copy a missing chunk from another member of its placement group.
///
/// @param length plaintext length in bytes
/// @param checksum CRC-32C of all encrypted blocks in order
/// @param replace whether to replace a corrupt or mismatching local replica once a source is
///   verified
/// @param rebuild for a shard, how to reconstruct it from other shards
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

  /// Creates a task without the option of reconstruction.
  public ReplicationTask(
      ChunkKey key, int epoch, int length, int checksum, boolean replace, List<Source> sources) {
    this(key, epoch, length, checksum, replace, sources, Optional.empty());
  }

  /// Returns this task with `replace` set.
  public ReplicationTask replacing() {
    return new ReplicationTask(key, epoch, length, checksum, true, sources, rebuild);
  }

  /// The other shards of a stripe. Any `scheme.data()` of them suffice to reconstruct
  /// `targetShard`.
  public record Rebuild(ErasureScheme scheme, int targetShard, List<Shard> shards) {
    public Rebuild {
      shards = List.copyOf(shards);
    }
  }

  /// A source shard: its number in the stripe and where to read it.
  public record Shard(int number, ReplicationTask task) {
    /// Returns this shard without its first source, or empty if it has no other.
    public Optional<Shard> withNextSource() {
      List<Source> others = task.sources.stream().skip(1).toList();
      ReplicationTask next =
          new ReplicationTask(
              task.key, task.epoch, task.length, task.checksum, task.replace, others);
      return others.isEmpty() ? Optional.empty() : Optional.of(new Shard(number, next));
    }
  }

  /// A member that may have the chunk, and the capability to read it there.
  public record Source(String name, String address, PresentedCapability capability) {}
}
