package io.skerry.metadata.maintenance.antientropy;

import io.skerry.proto.types.ChunkId;
import java.util.List;

/// What a storage node is asked about the chunks of a placement group on it.
///
/// @param number comes back with the answer; never used twice, by any leader
/// @param from the first id that counts
/// @param to ids before this one count
/// @param whole from the first id of all
/// @param list whether the chunks shall be named, too
/// @param except these do not count: nobody can say whether they are there
public record DigestProbe(
    long number,
    int pg,
    ChunkId from,
    ChunkId to,
    boolean whole,
    boolean list,
    List<ChunkId> except) {
  /// Ids that one question leaves out.
  public static final int MAX_EXCEPT = 1_024;

  /// The same for a large one, which costs both sides more and is rare.
  static final int MAX_LARGE_EXCEPT = 8_192;

  /// No id comes before it.
  static final ChunkId FIRST = new ChunkId(0, 0);

  public DigestProbe {
    except = List.copyOf(except);
  }
}
