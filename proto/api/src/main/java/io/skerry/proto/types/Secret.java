package io.skerry.proto.types;

/// Marks a value that contains a credential or a key. Front ends refuse to write it as JSON; code
/// that means to reveal the secret passes its text instead.
public interface Secret {}
