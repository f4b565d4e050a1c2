package io.skerry.metadata.command.batch;

import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;

/// A name that the sender of a command already counts among those of a directory, which he has in
/// memory (ADR 0087).
///
/// @param lease under which he has them
public record SelfInvalidatedName(long lease, InodeId directory, Name name) {}
