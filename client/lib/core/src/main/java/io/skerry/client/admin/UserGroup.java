package io.skerry.client.admin;

import java.util.Optional;

/// A group of users.
///
/// @param homeSite the site from which a mirror link imported the group; empty for a local one
public record UserGroup(String name, int gid, Optional<String> homeSite) {}
