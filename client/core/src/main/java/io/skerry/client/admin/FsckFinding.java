package io.skerry.client.admin;

/// Something in the metadata that does not fit together.
///
/// @param subject a path where there is one
/// @param what one line about it
public record FsckFinding(String subject, String what) {}
