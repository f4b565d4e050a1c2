package io.skerry.transfer.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The name of an unfinished file. It carries the whole resume state, so that a rename updates it.
///
/// @param target hash of the final name
/// @param content hash of the tag
/// @param attempt distinguishes concurrent transfers
/// @param length number of bytes written up to the last checkpoint
/// @param checksum their [PrefixChecksum]
record PartialName(String target, String content, String attempt, long length, String checksum) {
  private static final String PREFIX = ".skerry-partial-";
  private static final Pattern FORMAT =
      Pattern.compile(Pattern.quote(PREFIX) + "(\\w+)-(\\w+)-(\\w+)-(\\d{1,18})-(\\w+)");

  static PartialName of(Path target, String tag) {
    String attempt = Long.toHexString(ThreadLocalRandom.current().nextLong());
    return new PartialName(
        hash(String.valueOf(target.getFileName())),
        tag.isEmpty() ? "0" : hash(tag),
        attempt,
        0,
        "0");
  }

  private static String hash(String text) {
    return Long.toHexString(UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getLeastSignificantBits());
  }

  static Optional<PartialName> parse(Path file) {
    Matcher parts = FORMAT.matcher(String.valueOf(file.getFileName()));
    return parts.matches()
        ? Optional.of(
            new PartialName(
                parts.group(1),
                parts.group(2),
                parts.group(3),
                Long.parseLong(parts.group(4)),
                parts.group(5)))
        : Optional.empty();
  }

  PartialName withCheckpoint(long newLength, String newChecksum) {
    return new PartialName(target, content, attempt, newLength, newChecksum);
  }

  String text() {
    return PREFIX + target + '-' + content + '-' + attempt + '-' + length + '-' + checksum;
  }
}
