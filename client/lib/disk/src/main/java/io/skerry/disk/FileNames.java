package io.skerry.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.config.TrustStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Decodes names, and compares them on disks that accept several spellings of one name.
public final class FileNames {
  /// Why an entry cannot be created under a name that the disk refuses or would alter.
  public static final String UNSTORABLE = "this disk cannot store the name; rename it";

  /// Why an entry cannot be created beside another spelling of its name.
  public static final String COLLISION =
      "this disk does not distinguish the name from an existing one; rename one of them";

  /// The directory that marks the root of a synchronized folder.
  public static final String SYNC_MARKER = TrustStore.FOLDER_ID.split("/", 2)[0];

  private static final Pattern IGNORABLE = Pattern.compile("\\p{Cf}|[. ]+$");
  private static final Pattern SHORT_NAME = Pattern.compile("[^.]{1,6}~\\d+(\\..{0,3})?");
  private static final Pattern INVALID_ON_WINDOWS =
      Pattern.compile(
          "[\\x00-\\x1f<>:\"/\\\\|?*]|[. ]\\z"
              + "|\\A(CON|PRN|AUX|NUL|CONIN\\$|CONOUT\\$|(COM|LPT)[0-9¹²³]) *(\\.|\\z)",
          Pattern.CASE_INSENSITIVE);

  private FileNames() {}

  /// Returns the bytes from `offset` to the next NUL.
  static byte[] untilNul(byte[] bytes, int offset) {
    int end = offset;
    while (bytes[end] != 0) {
      end++;
    }
    return Arrays.copyOfRange(bytes, offset, end);
  }

  /// Returns empty unless the bytes are valid UTF-8.
  public static Optional<String> decode(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    try {
      return Optional.of(
          text.indexOf(0xfffd) < 0
              ? text
              : UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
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
  public static boolean isEncodable(String text) {
    return text.indexOf(0) < 0 && new String(text.getBytes(UTF_8), UTF_8).equals(text);
  }

  /// Returns whether a name follows the rules in Microsoft's "Naming Files, Paths, and Namespaces".
  public static boolean isValidOnWindows(String name) {
    return !INVALID_ON_WINDOWS.matcher(name).find();
  }

  /// Maps the spellings that some file system treats as equal to one string.
  public static String fold(String name) {
    String normalized = Normalizer.normalize(name, Normalizer.Form.NFKD);
    return IGNORABLE
        .matcher(normalized)
        .replaceAll("")
        .toUpperCase(Locale.ROOT)
        .toLowerCase(Locale.ROOT);
  }

  /// Applies [#fold] to each name of a path.
  public static String foldPath(String path) {
    return Arrays.stream(path.split("/", -1)).map(FileNames::fold).collect(Collectors.joining("/"));
  }

  /// Returns whether a name is in Unicode's composed form, NFC.
  public static boolean isComposed(String name) {
    return Normalizer.isNormalized(name, Normalizer.Form.NFC);
  }

  /// Returns the names of a listing as other systems spell them. HFS+ and macOS applications store
  /// accented letters decomposed, on disks where the composed form finds the same entry.
  static List<String> compose(Descriptor directory, List<String> listed) throws IOException {
    String[] names = listed.toArray(new String[0]);
    for (int i = 0; i < names.length; i++) {
      if (!isComposed(names[i])) {
        String composed = Normalizer.normalize(names[i], Normalizer.Form.NFC);
        if (directory.finds(composed) && !listed.contains(composed)) {
          names[i] = composed;
        }
      }
    }
    return List.of(names);
  }

  /// Returns whether a file system might store the name differently: FAT drops trailing dots, and
  /// HFS+ decomposes characters.
  public static boolean mayBeAltered(String name) {
    return name.endsWith(".")
        || name.endsWith(" ")
        || !Normalizer.isNormalized(name, Normalizer.Form.NFD);
  }

  /// Returns whether a name that a lookup has found is stored in this spelling. Lists the directory
  /// only if [#isAmbiguous].
  public static boolean isExact(Descriptor directory, String name) throws IOException {
    return !isAmbiguous(directory, name) || directory.names().contains(name);
  }

  /// Returns whether a lookup of a name may have found another spelling.
  public static boolean isAmbiguous(Descriptor directory, String name) throws IOException {
    for (String other : spellings(name)) {
      if (!other.equals(name) && directory.finds(other)) {
        // A system that corrects the other spelling to this one has stored this one.
        return !isComposed(name) || directory.storedName(other).filter(name::equals).isEmpty();
      }
    }
    return name.indexOf('~') > 0 && SHORT_NAME.matcher(name).matches();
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
