package io.skerry.sync.internal.folder;

import static io.skerry.sync.internal.endpoint.TreePath.STATE_DIRECTORY;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.transfer.linux.Libc;
import java.io.IOException;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Decodes names, and compares them on disks that accept several spellings of one name.
final class FileNames {
  private static final Pattern IGNORABLE = Pattern.compile("\\p{Cf}|[. ]+$");
  private static final Pattern SHORT_NAME = Pattern.compile("[^.]{1,6}~\\d+(\\..{0,3})?");

  private FileNames() {}

  static byte[] untilNul(byte[] bytes, int offset) {
    int end = offset;
    while (bytes[end] != 0) {
      end++;
    }
    return Arrays.copyOfRange(bytes, offset, end);
  }

  /// Returns empty unless the bytes are valid UTF-8.
  static Optional<String> decode(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    return text.indexOf(0xfffd) < 0 ? Optional.of(text) : Libc.decode(bytes, 0, bytes.length);
  }

  /// Returns a printable form of a name that is not valid UTF-8.
  static String escape(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    for (byte value : bytes) {
      if (value >= ' ' && value <= '~') {
        text.append((char) value);
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits(value));
      }
    }
    return text.toString();
  }

  /// Returns whether a C string can hold the text exactly.
  static boolean isEncodable(String text) {
    return text.indexOf(0) < 0 && new String(text.getBytes(UTF_8), UTF_8).equals(text);
  }

  /// Maps the spellings that some file system treats as equal to one string.
  static String fold(String name) {
    String normalized = Normalizer.normalize(name, Normalizer.Form.NFKD);
    return IGNORABLE
        .matcher(normalized)
        .replaceAll("")
        .toUpperCase(Locale.ROOT)
        .toLowerCase(Locale.ROOT);
  }

  /// Returns whether a name is a spelling of the state directory.
  static boolean isReserved(String name) {
    return (name.charAt(0) == '.' || name.charAt(0) > '~') && fold(name).equals(STATE_DIRECTORY);
  }

  /// Returns whether a file system might store the name differently: FAT drops trailing dots, and
  /// HFS+ decomposes characters.
  static boolean mayBeAltered(String name) {
    return name.endsWith(".")
        || name.endsWith(" ")
        || !Normalizer.isNormalized(name, Normalizer.Form.NFD);
  }

  /// Returns whether a name that a lookup has found is stored in this spelling. Lists the directory
  /// only if another spelling is found too.
  static boolean isExact(Descriptor directory, String name) throws IOException {
    return !isAmbiguous(directory, name) || directory.names().contains(name);
  }

  /// Returns whether a lookup of a name may have found another spelling.
  static boolean isAmbiguous(Descriptor directory, String name) throws IOException {
    boolean ambiguous = name.indexOf('~') > 0 && SHORT_NAME.matcher(name).matches();
    for (String other : spellings(name)) {
      ambiguous = ambiguous || (!other.equals(name) && directory.status(other).exists());
    }
    return ambiguous;
  }

  private static List<String> spellings(String name) {
    char[] swapped = name.toCharArray();
    boolean ascii = true;
    for (int i = 0; i < swapped.length; i++) {
      if (swapped[i] > '~') {
        ascii = false;
      } else if (Character.isLetter(swapped[i])) {
        swapped[i] = (char) (swapped[i] ^ ('a' - 'A'));
      }
    }
    if (ascii && !name.endsWith(".") && !name.endsWith(" ")) {
      return List.of(new String(swapped));
    }
    return List.of(
        new String(swapped),
        name.toUpperCase(Locale.ROOT),
        name.toLowerCase(Locale.ROOT),
        Normalizer.normalize(name, Normalizer.Form.NFC),
        Normalizer.normalize(name, Normalizer.Form.NFD),
        IGNORABLE.matcher(name).replaceAll(""));
  }
}
