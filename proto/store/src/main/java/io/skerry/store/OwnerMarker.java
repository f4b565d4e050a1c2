package io.skerry.store;

import io.skerry.store.StoreException.Kind;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The object that names the incarnation of the cluster that may write to a store.
final class OwnerMarker {
  private static final Pattern INCARNATION = Pattern.compile("incarnation: (\\d{1,18})\n");

  private OwnerMarker() {}

  /// The number appears twice, so that damage cannot turn it into another.
  static byte[] encode(long incarnation) {
    return """
        This directory holds encrypted data of a Skerry cluster. Do not change it.
        incarnation: %s
        check: %x
        """
        .formatted(incarnation, ~incarnation)
        .getBytes(StandardCharsets.US_ASCII);
  }

  /// Returns the owner; empty if the marker is missing or damaged.
  static OptionalLong read(ObjectStore store) throws StoreException {
    byte[] marker;
    try {
      marker = store.get(StoreKeys.MARKER);
    } catch (StoreException e) {
      if (e.kind() == Kind.NOT_FOUND) {
        return OptionalLong.empty();
      }
      throw e;
    }
    Matcher number = INCARNATION.matcher(new String(marker, StandardCharsets.US_ASCII));
    long owner = number.find() ? Long.parseLong(number.group(1)) : 0;
    return Arrays.equals(marker, encode(owner)) ? OptionalLong.of(owner) : OptionalLong.empty();
  }

  static void write(ObjectStore store, long incarnation, boolean overwrite) throws StoreException {
    byte[] marker = encode(incarnation);
    store.put(StoreKeys.MARKER, marker, marker.length, overwrite);
  }
}
