package io.skerry.metadata.command.batch;

import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;

/// A name that the requesting client has already added to its cached names of a directory, so that
/// its delegation need not be recalled (ADR 0012).
///
/// @param lease the delegation lease that covers the cached names
public record SelfInvalidatedName(long lease, InodeId directory, Name name) {}
