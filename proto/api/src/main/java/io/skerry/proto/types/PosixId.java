package io.skerry.proto.types;

import java.util.OptionalInt;
import java.util.regex.Pattern;

/// User and group IDs. As in Linux they are unsigned 32-bit numbers, so an `int` that holds one
/// must be compared and printed as unsigned. Thread-safe.
public final class PosixId {
  /// The largest ID, 4294967294.
  public static final int MAX = 0xffff_fffe;

  /// The only value that is not an ID; `chown` takes it to mean "unchanged".
  public static final int INVALID = 0xffff_ffff;

  /// The valid range, for error messages.
  public static final String RULE = "IDs must be from 0 to 4294967294";

  private static final Pattern DECIMAL = Pattern.compile("0*[0-9]{1,10}");

  private PosixId() {}

  /// Parses a decimal ID. Returns empty if the text is not a number or is out of range.
  public static OptionalInt parse(String text) {
    return DECIMAL.matcher(text).matches() && Long.parseLong(text) <= Integer.toUnsignedLong(MAX)
        ? OptionalInt.of(Integer.parseUnsignedInt(text))
        : OptionalInt.empty();
  }
}
