package io.skerry.metadata.rules.permission;

import io.skerry.proto.types.Name;
import java.util.Optional;

/// The further limits of a caller that holds a share link. The caller's scope names the link's
/// directory, which is the root of all its paths.
///
/// @param id the ID of the credential
/// @param file the only accessible name in that directory; empty for the whole tree
public record LinkScope(String id, Optional<Name> file) {}
