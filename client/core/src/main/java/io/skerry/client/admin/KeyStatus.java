package io.skerry.client.admin;

/// The key of a namespace, under which the keys of its files are.
///
/// @param version counts its changes, from 1
/// @param formerVersions that still have file keys under them
/// @param percent of the file keys that are under the present version
/// @param erased it was destroyed: nobody can read the files any more
public record KeyStatus(
    String namespace, int version, int formerVersions, int percent, boolean erased) {}
