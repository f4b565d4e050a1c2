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
  private static final String LOCAL = "skerry-master-key-v1:";
  private static final String TRANSIT = "skerry-transit-key-v1:";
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
      return LOCAL + Base64.getEncoder().encodeToString(key);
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
      String address,
      String mount,
      String key,
      String namespace,
      String tokenFile,
      String authorityFile)
      implements Entry {
    public Transit {
      if (!address.startsWith("https://")) {
        throw new IllegalArgumentException("address must begin with https://, not " + address);
      }
      for (String word : List.of(address, mount, key, namespace, tokenFile, authorityFile)) {
        if (word.chars().anyMatch(Character::isWhitespace)) {
          throw new IllegalArgumentException("\"" + word + "\" must not contain whitespace");
        }
      }
      if (mount.isEmpty() || key.isEmpty() || tokenFile.isEmpty()) {
        throw new IllegalArgumentException("address, mount, key and token are required");
      }
    }

    @Override
    public String name() {
      String where = namespace.isEmpty() ? mount : namespace + '/' + mount;
      return address.substring("https://".length()) + '/' + where + '/' + key;
    }

    @Override
    public String line() {
      Map<String, String> words = new TreeMap<>();
      words.put("address", address);
      words.put("mount", mount);
      words.put("key", key);
      words.put("namespace", namespace);
      words.put("token", tokenFile);
      words.put("authority", authorityFile);
      StringBuilder line = new StringBuilder(TRANSIT);
      words.forEach(
          (word, value) -> {
            if (!value.isEmpty()) {
              line.append(' ').append(word).append('=').append(value);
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
    int number = 0;
    for (String line : text.split("\n", -1)) {
      number++;
      String plain = line.strip();
      if (!plain.isEmpty() && !plain.startsWith("#")) {
        entries.add(entry(plain, number));
      }
    }
    if (entries.isEmpty()) {
      throw new IllegalArgumentException("the file contains no key");
    }
    return new KeyStoreText(entries);
  }

  private static Entry entry(String line, int number) {
    try {
      if (line.startsWith(LOCAL)) {
        return new Local(Base64.getDecoder().decode(line.substring(LOCAL.length())));
      }
      if (line.startsWith(TRANSIT)) {
        return transit(line.substring(TRANSIT.length()).strip());
      }
    } catch (IllegalArgumentException e) {
      boolean secret = line.startsWith(LOCAL);
      throw new IllegalArgumentException(
          "line " + number + " is malformed" + (secret ? "" : ": " + e.getMessage()), e);
    }
    throw new IllegalArgumentException(
        "line " + number + " is not a master key: it must begin with " + LOCAL + " or " + TRANSIT);
  }

  private static Transit transit(String words) {
    Map<String, String> given = new TreeMap<>();
    for (String word : words.split("\\s+", -1)) {
      int at = word.indexOf('=');
      if (at < 1) {
        throw new IllegalArgumentException("\"" + word + "\" is not of the form NAME=VALUE");
      }
      given.put(word.substring(0, at), word.substring(at + 1));
    }
    Transit made =
        new Transit(
            taken(given, "address", ""),
            taken(given, "mount", "transit"),
            taken(given, "key", ""),
            taken(given, "namespace", ""),
            taken(given, "token", ""),
            taken(given, "authority", ""));
    if (!given.isEmpty()) {
      throw new IllegalArgumentException("unknown options: " + String.join(", ", given.keySet()));
    }
    return made;
  }

  private static String taken(Map<String, String> given, String name, String fallback) {
    String value = given.remove(name);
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
    List<Entry> more = new ArrayList<>(entries);
    more.add(entry);
    return new KeyStoreText(more);
  }
}
