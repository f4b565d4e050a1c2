package io.skerry.sync.internal.endpoint;

import io.skerry.disk.FileNames;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/// Decodes ignore files. A rule that is misread would let a file be uploaded, so anything doubtful
/// is an error.
public final class RuleText {
  /// The size limit of one file.
  public static final int MAX_BYTES = 128 << 10;

  /// UTF-16 without a byte order mark, as PowerShell appends it, is valid UTF-8 with NULs.
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\t\\r\\n]]");

  /// The escapes that a path in the notation of Windows does not contain by accident.
  private static final Pattern ESCAPE = Pattern.compile("\\\\[ #!?\\[\\]\\\\/-]");

  /// Joining two files leaves a byte order mark in the middle.
  private static final Pattern BYTE_ORDER_MARK = Pattern.compile("(?m)^\\x{FEFF}+");

  private RuleText() {}

  /// Returns the text without byte order marks.
  ///
  /// @throws IOException with the cause and the remedy, but not the name of the file
  public static String decode(byte[] bytes) throws IOException {
    String text =
        FileNames.decode(bytes)
            .filter(it -> !CONTROL.matcher(it).find())
            .map(it -> BYTE_ORDER_MARK.matcher(it).replaceAll(""))
            .orElseThrow(() ->
                new IOException("is not UTF-8 text; save it as UTF-8 instead of UTF-16 or ANSI"));
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      if (hasWindowsSeparator(lines.get(i))) {
        throw new IOException(
            "line %d has a backslash; separate directories with /, and write [*] for an asterisk"
                .formatted(i + 1));
      }
      // The echo command of cmd.exe writes the quotation marks too.
      if (lines.get(i).strip().matches("\".*\"")) {
        throw new IOException("line %d is in quotation marks; remove them".formatted(i + 1));
      }
    }
    return text;
  }

  /// Returns whether a rule has a backslash that is probably meant to separate two names.
  public static boolean hasWindowsSeparator(String line) {
    return !line.startsWith("#") && ESCAPE.matcher(line).replaceAll("").contains("\\");
  }
}
