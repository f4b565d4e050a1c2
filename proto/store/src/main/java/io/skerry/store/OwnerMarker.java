package io.skerry.store;

import io.skerry.store.StoreException.Kind;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The object that names the incarnation of the cluster that may write to a store.
///
/// @param store the store's name, which reveals a location that is added twice under different URLs
record OwnerMarker(long incarnation, String store) {
  private static final Pattern FIELDS = Pattern.compile("incarnation: (\\d{1,18})\nstore: (.*)\n");

  byte[] encode() {
    String text =
        "Encrypted data of a Skerry cluster. Do not change it.\nincarnation: "
            + incarnation
            + "\nstore: "
            + store
            + "\n";
    byte[] fields = text.getBytes(StandardCharsets.US_ASCII);
    String md5 = HexFormat.of().formatHex(ObjectBytes.md5(fields, fields.length));
    return (text + "md5: " + md5 + "\n").getBytes(StandardCharsets.US_ASCII);
  }

  /// Returns empty if the marker is missing or damaged.
  static Optional<OwnerMarker> read(ObjectStore objects) throws StoreException {
    byte[] bytes;
    try {
      bytes = objects.get(StoreKeys.MARKER);
    } catch (StoreException e) {
      if (e.kind() == Kind.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
    Matcher fields = FIELDS.matcher(new String(bytes, StandardCharsets.US_ASCII));
    return fields.find()
        ? Optional.of(new OwnerMarker(Long.parseLong(fields.group(1)), fields.group(2)))
            .filter(it -> Arrays.equals(it.encode(), bytes))
        : Optional.empty();
  }

  /// Writes the marker unless the store has a different one, even a damaged one.
  boolean create(ObjectStore objects) throws StoreException {
    byte[] bytes = encode();
    try {
      objects.put(StoreKeys.MARKER, bytes, bytes.length, /* overwrite= */ false);
      return true;
    } catch (StoreException e) {
      if (e.kind() == Kind.EXISTS) {
        return false;
      }
      throw e;
    }
  }

  void write(ObjectStore objects) throws StoreException {
    byte[] bytes = encode();
    objects.put(StoreKeys.MARKER, bytes, bytes.length, /* overwrite= */ true);
  }
}
