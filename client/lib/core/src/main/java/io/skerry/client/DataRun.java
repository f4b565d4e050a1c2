package io.skerry.client;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import java.util.Optional;

/// A range of a file that is contiguous in one chunk, or a hole. Within a cluster, the same range
/// with the same chunk ID and salt always has the same bytes, even after a restore.
///
/// @param length length in bytes
/// @param chunk empty for a hole; inline data also has a chunk ID
/// @param salt distinguishes chunks whose ID was issued twice; `NONE` for a hole
/// @param chunkOffset byte offset in the chunk; 0 for a hole
/// @param chunkLength length of the whole chunk in bytes; 0 for a hole
public record DataRun(
    long length, Optional<ChunkId> chunk, ChunkSalt salt, int chunkOffset, int chunkLength) {}
