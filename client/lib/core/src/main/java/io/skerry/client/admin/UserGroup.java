package io.skerry.client.admin;

import static io.skerry.proto.annotation.JsonFormat.UNSIGNED;

import io.skerry.proto.annotation.JsonAs;
import java.util.Optional;

/// A group of users.
///
/// @param homeSite the site from which a mirror link imported the group; empty for a local one
public record UserGroup(String name, @JsonAs(UNSIGNED) int gid, Optional<String> homeSite) {}
