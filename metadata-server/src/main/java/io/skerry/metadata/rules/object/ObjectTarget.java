package io.skerry.metadata.rules.object;

import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Identifies an object in a request.
///
/// @param bucket a directory; a final symbolic link is not followed
/// @param key a path below it, in which no symbolic link is followed. With a final `/`, it names a
///   directory marker.
public record ObjectTarget(FileTarget bucket, String key) {
  public static final int MAX_KEY_BYTES = 1_024;

  public int namespace() {
    return bucket.namespace();
  }

  public boolean isMarker() {
    return key.endsWith("/");
  }

  /// Returns the components of the key, or fails if no file can have it.
  List<Name> names() throws RejectedException {
    if (key.getBytes(StandardCharsets.UTF_8).length > MAX_KEY_BYTES) {
      throw new RejectedException(
          ErrorCode.NAME_TOO_LONG, "A key is limited to " + MAX_KEY_BYTES + " bytes");
    }
    List<Name> names = new ArrayList<>();
    for (String part : (isMarker() ? key.substring(0, key.length() - 1) : key).split("/", -1)) {
      Optional<ErrorCode> problem = Name.validate(part);
      if (problem.isPresent()) {
        throw new RejectedException(
            problem.get(),
            "A key is a file path: each name between slashes must have 1 to 255 bytes, no NUL, and"
                + " cannot be . or ..");
      }
      names.add(new Name(part));
    }
    return names;
  }
}
