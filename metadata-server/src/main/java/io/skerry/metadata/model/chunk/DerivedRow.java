package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.Row;

/// An index entry or total that follows from chunk, garbage, missing-replica and inode rows. The
/// overlay maintains these rows; commands only read them (ADR 0046).
public sealed interface DerivedRow extends Row
    permits ErasureIndex,
        MemberBacklog,
        PendingDeletion,
        PlacedChunk,
        PlacementGroupTotal,
        PackUsage,
        PackedChunk,
        ShareIndex,
        TierIndex,
        TierTotal {}
