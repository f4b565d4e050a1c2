package io.skerry.storage.chunk;

import io.skerry.proto.types.Coding;
import java.util.List;
import java.util.Optional;

/// An instruction to copy a chunk that this node lacks from a member that has it.
///
/// @param length bytes of plaintext
/// @param checksum CRC-32C of all sealed blocks in order
/// @param replace whether a copy here that is another one or damaged shall go, once a source has
///   shown a good one
/// @param rebuild of a fragment: what it can be made of
public record FetchOrder(
    ChunkKey key,
    int epoch,
    int length,
    int checksum,
    boolean replace,
    List<Source> sources,
    Optional<Rebuild> rebuild) {
  public FetchOrder {
    sources = List.copyOf(sources);
  }

  /// One that can only be copied.
  public FetchOrder(
      ChunkKey key, int epoch, int length, int checksum, boolean replace, List<Source> sources) {
    this(key, epoch, length, checksum, replace, sources, Optional.empty());
  }

  /// The same for a node whose copy is not good.
  public FetchOrder replacing() {
    return new FetchOrder(key, epoch, length, checksum, true, sources, rebuild);
  }

  /// Fragments of the same chunk, of which as many as there are of data make the wanted one.
  public record Rebuild(Coding coding, int wanted, List<Fragment> fragments) {
    public Rebuild {
      fragments = List.copyOf(fragments);
    }
  }

  /// A fragment, and how to read it where it is.
  public record Fragment(int number, FetchOrder order) {
    /// The same without its first source, if it has another.
    public Optional<Fragment> elsewhere() {
      List<Source> others = order.sources.stream().skip(1).toList();
      FetchOrder next =
          new FetchOrder(
              order.key, order.epoch, order.length, order.checksum, order.replace, others);
      return others.isEmpty() ? Optional.empty() : Optional.of(new Fragment(number, next));
    }
  }

  /// A member that may have the chunk, and the right to read it there.
  public record Source(String name, String address, PresentedCapability capability) {}
}
