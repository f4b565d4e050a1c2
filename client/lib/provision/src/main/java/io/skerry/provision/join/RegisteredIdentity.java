package io.skerry.provision.join;

import java.nio.file.Path;
import java.util.Optional;

/// An identity that was added to the user's configuration file.
///
/// @param otherDefault the cluster that remains the file's default, if it is not `cluster`
public record RegisteredIdentity(
    String cluster, String name, Path configFile, Optional<String> otherDefault) {}
