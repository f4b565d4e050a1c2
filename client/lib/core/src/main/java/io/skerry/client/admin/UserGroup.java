package io.skerry.client.admin;

/// A group of users.
public record UserGroup(String name, int gid) {}
