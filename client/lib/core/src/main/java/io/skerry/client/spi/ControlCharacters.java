package io.skerry.client.spi;

/// Keeps names that other users have chosen from controlling a terminal or forging a log line.
public final class ControlCharacters {
  private ControlCharacters() {}

  /// Replaces each character for which [#isControl] holds with `?`.
  public static String replace(String text) {
    char[] chars = text.toCharArray();
    for (int i = 0; i < chars.length; i++) {
      if (isControl(chars[i])) {
        chars[i] = '?';
      }
    }
    return new String(chars);
  }

  /// Returns whether a character is a C0 or C1 control, a Unicode line or paragraph separator, or
  /// has the property Bidi_Control.
  public static boolean isControl(char c) {
    return Character.isISOControl(c)
        || c == 0x061C
        || c == 0x200E
        || c == 0x200F
        || (c >= 0x2028 && c <= 0x202E)
        || (c >= 0x2066 && c <= 0x2069);
  }
}
