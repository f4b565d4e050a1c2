package io.skerry.client.s3;

/// What a write requires of the object that it replaces. The server checks it atomically with the
/// write, which fails with VERSION_CONFLICT if it does not hold, or with NOT_FOUND if `ifMatch` is
/// set and there is no object.
///
/// @param ifMatch the ETag that the object must have, `*` for any, or empty
/// @param ifNoneMatch an ETag that the object must not have, `*` if there must be none, or empty
public record WriteCondition(String ifMatch, String ifNoneMatch) {
  public static final WriteCondition NONE = new WriteCondition("", "");
}
