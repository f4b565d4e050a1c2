package io.skerry.store;

/// An object in a store.
///
/// @param key relative to the store's root
/// @param size in bytes
/// @param tag changes with the content: the ETag without quotes, or a file's MD5 in hexadecimal.
///   May be empty in a listing.
public record ObjectSummary(String key, long size, String tag) {}
