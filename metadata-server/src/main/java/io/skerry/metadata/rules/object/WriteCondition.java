package io.skerry.metadata.rules.object;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;

/// What a write requires of the object that it replaces.
///
/// @param ifMatch the ETag that the object must have, `*` for any, or empty
/// @param ifNoneMatch an ETag that the object must not have, `*` if there must be none, or empty
public record WriteCondition(String ifMatch, String ifNoneMatch) {
  public static final WriteCondition NONE = new WriteCondition("", "");

  /// Fails with VERSION_CONFLICT, or with NOT_FOUND if `ifMatch` finds no object.
  public void check(Optional<Inode> object) throws RejectedException {
    if (object.isEmpty() && !ifMatch.isEmpty()) {
      throw new RejectedException(ErrorCode.NOT_FOUND);
    }
    if (object.isPresent()
        && ((!ifMatch.isEmpty() && !matches(ifMatch, object.get()))
            || matches(ifNoneMatch, object.get()))) {
      throw new RejectedException(
          ErrorCode.VERSION_CONFLICT, "The object does not meet the condition");
    }
  }

  private static boolean matches(String etag, Inode object) {
    return !etag.isEmpty() && (etag.equals("*") || etag.equals(ObjectStatus.etag(object)));
  }
}
