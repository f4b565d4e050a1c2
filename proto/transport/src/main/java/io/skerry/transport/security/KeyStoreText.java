package io.skerry.transport.security;

import io.skerry.proto.types.Macs;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The contents of a master key file: one key per line, newest last. One key is active; the others
/// are being introduced or retired by a rotation. Lines that start with `#` are comments.
public record KeyStoreText(List<Entry> entries) {
  private static final String LOCAL_PREFIX = "skerry-master-key-v1:";
  private static final String TRANSIT_PREFIX = "skerry-transit-key-v1:";
  private static final int KEY_BYTES = 32;
  private static final int NAME_BYTES = 6;

  public KeyStoreText {
    entries = List.copyOf(entries);
  }

  /// One master key.
  public sealed interface Entry permits Local, Transit {
    /// Returns an identifier that reveals no key material.
    String name();

    /// Returns the entry's line in the file, without a line terminator.
    String line();
  }

  /// A 256-bit key stored in the file itself.
  @SuppressWarnings("ArrayRecordComponent") // never modified; equals compares the contents
  public record Local(byte[] key) implements Entry {
    public Local {
      if (key.length != KEY_BYTES) {
        throw new IllegalArgumentException("a master key must be " + KEY_BYTES + " bytes");
      }
    }

    @Override
    public String name() {
      byte[] purpose = "skerry-master-key-name-v1".getBytes(StandardCharsets.US_ASCII);
      return HexFormat.of().formatHex(Macs.sign(key, purpose), 0, NAME_BYTES);
    }

    @Override
    public String line() {
      return LOCAL_PREFIX + Base64.getEncoder().encodeToString(key);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Local local && Arrays.equals(key, local.key);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(key);
    }

    @Override
    public String toString() {
      return "Local[" + name() + ']';
    }
  }

  /// A key managed by the Transit engine of HashiCorp Vault or OpenBao.
  ///
  /// @param address service URL, `https://host:port`
  /// @param mount mount path of the engine, usually `transit`
  /// @param key name of the key in the engine
  /// @param namespace Vault namespace; empty for none
  /// @param tokenFile file containing the Vault token; read for every request
  /// @param caFile PEM certificates that verify the service; empty to use the JVM's trust store
  public record Transit(
      String address, String mount, String key, String namespace, String tokenFile, String caFile)
      implements Entry {
    public Transit {
      if (!address.startsWith("https://")) {
        throw new IllegalArgumentException("address must begin with https://, not " + address);
      }
      for (String field : List.of(address, mount, key, namespace, tokenFile, caFile)) {
        if (field.chars().anyMatch(Character::isWhitespace)) {
          throw new IllegalArgumentException("\"" + field + "\" must not contain whitespace");
        }
      }
      if (mount.isEmpty() || key.isEmpty() || tokenFile.isEmpty()) {
        throw new IllegalArgumentException("address, mount, key and token are required");
      }
    }

    @Override
    public String name() {
      String path = namespace.isEmpty() ? mount : namespace + '/' + mount;
      return address.substring("https://".length()) + '/' + path + '/' + key;
    }

    @Override
    public String line() {
      Map<String, String> fields = new TreeMap<>();
      fields.put("address", address);
      fields.put("mount", mount);
      fields.put("key", key);
      fields.put("namespace", namespace);
      fields.put("token", tokenFile);
      fields.put("authority", caFile);
      StringBuilder line = new StringBuilder(TRANSIT_PREFIX);
      fields.forEach((field, value) -> {
        if (!value.isEmpty()) {
          line.append(' ').append(field).append('=').append(value);
        }
      });
      return line.toString();
    }
  }

  /// Parses a master key file.
  ///
  /// @throws IllegalArgumentException if there is no key or a line is malformed; the message gives
  ///   the line number but no key material
  public static KeyStoreText parse(String text) {
    List<Entry> entries = new ArrayList<>();
    int lineNumber = 0;
    for (String line : text.split("\n", -1)) {
      lineNumber++;
      String stripped = line.strip();
      if (!stripped.isEmpty() && !stripped.startsWith("#")) {
        entries.add(parseEntry(stripped, lineNumber));
      }
    }
    if (entries.isEmpty()) {
      throw new IllegalArgumentException("the file contains no key");
    }
    return new KeyStoreText(entries);
  }

  private static Entry parseEntry(String line, int lineNumber) {
    try {
      if (line.startsWith(LOCAL_PREFIX)) {
        return new Local(Base64.getDecoder().decode(line.substring(LOCAL_PREFIX.length())));
      }
      if (line.startsWith(TRANSIT_PREFIX)) {
        return parseTransit(line.substring(TRANSIT_PREFIX.length()).strip());
      }
    } catch (IllegalArgumentException e) {
      boolean secret = line.startsWith(LOCAL_PREFIX);
      throw new IllegalArgumentException(
          "line " + lineNumber + " is malformed" + (secret ? "" : ": " + e.getMessage()), e);
    }
    throw new IllegalArgumentException(
        "line %s is not a master key: it must begin with %s or %s"
            .formatted(lineNumber, LOCAL_PREFIX, TRANSIT_PREFIX));
  }

  private static Transit parseTransit(String fields) {
    Map<String, String> options = new TreeMap<>();
    for (String field : fields.split("\\s+", -1)) {
      int separator = field.indexOf('=');
      if (separator < 1) {
        throw new IllegalArgumentException("\"" + field + "\" is not of the form NAME=VALUE");
      }
      options.put(field.substring(0, separator), field.substring(separator + 1));
    }
    Transit entry =
        new Transit(
            removeOrDefault(options, "address", ""),
            removeOrDefault(options, "mount", "transit"),
            removeOrDefault(options, "key", ""),
            removeOrDefault(options, "namespace", ""),
            removeOrDefault(options, "token", ""),
            removeOrDefault(options, "authority", ""));
    if (!options.isEmpty()) {
      throw new IllegalArgumentException("unknown options: " + String.join(", ", options.keySet()));
    }
    return entry;
  }

  private static String removeOrDefault(Map<String, String> options, String name, String fallback) {
    String value = options.remove(name);
    return value == null ? fallback : value;
  }

  /// Returns the file contents, without comments.
  public String text() {
    StringBuilder text = new StringBuilder();
    entries.forEach(entry -> text.append(entry.line()).append('\n'));
    return text.toString();
  }

  /// Returns a copy with the entry appended as the newest key.
  public KeyStoreText with(Entry entry) {
    List<Entry> extended = new ArrayList<>(entries);
    extended.add(entry);
    return new KeyStoreText(extended);
  }
}
