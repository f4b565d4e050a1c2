package io.skerry.client;

import java.time.Instant;

/// A name in a directory that leads to file versions. Immutable.
///
/// @param directory whether it is a deleted directory, which [FileVersions#listDirectory] accepts
/// @param deleted whether the file or directory was deleted or renamed
/// @param time when the file's newest version was created, or the directory last changed
public record VersionedName(String name, boolean directory, boolean deleted, Instant time) {}
