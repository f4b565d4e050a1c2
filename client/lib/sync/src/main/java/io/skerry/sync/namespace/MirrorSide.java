package io.skerry.sync.namespace;

import io.skerry.client.Skerry;

/// A namespace in one cluster.
///
/// @param client has full rights in the namespace
/// @param namespace its name, without a slash
public record MirrorSide(Skerry client, String namespace) {}
