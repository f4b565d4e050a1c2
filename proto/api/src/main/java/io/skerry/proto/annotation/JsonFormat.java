package io.skerry.proto.annotation;

/// The formats that [JsonAs] can declare.
public enum JsonFormat {
  /// As its type suggests. For an ID, this promises that it stays below 2^53.
  PLAIN,

  /// A string, for an ID that JavaScript and some versions of `jq` would round.
  TEXT,

  /// An unsigned 32-bit number.
  UNSIGNED,

  /// A mode, such as `"644"`.
  OCTAL,

  /// Three permission bits, such as `"r-x"`.
  PERMISSIONS,

  /// Left out.
  OMITTED
}
