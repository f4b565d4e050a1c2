package io.skerry.client;

import io.skerry.proto.types.ChunkId;
import java.util.Optional;

/// A range of a file that is contiguous in one chunk, or a hole. Within a cluster, the same range
/// of the same chunk always has the same bytes, even after a restore from a backup.
///
/// @param length length in bytes
/// @param chunk empty for a hole; inline data also has a chunk ID
/// @param chunkOffset byte offset in the chunk; 0 for a hole
/// @param chunkLength length of the whole chunk in bytes; 0 for a hole
public record DataRun(long length, Optional<ChunkId> chunk, int chunkOffset, int chunkLength) {}
