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

/// What stands in a key store: the master keys that a metadata server may use, one a line, the
/// newest last. Everything is wrapped by one of them; the others are on their way in or out. Lines
/// that begin with `#` say something to people.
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
    /// By which people and servers tell it from others; says nothing about the key.
    String name();

    /// As it stands in the file, without an end of line.
    String line();
  }

  /// A key that stands in the file itself.
  @SuppressWarnings("ArrayRecordComponent") // handed over, not changed; compared by content
  public record Local(byte[] key) implements Entry {
    public Local {
      if (key.length != KEY_BYTES) {
        throw new IllegalArgumentException("a master key has " + KEY_BYTES + " bytes");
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

  /// A key that a Transit engine keeps, as HashiCorp Vault and OpenBao have it.
  ///
  /// @param address of the service, `https://host:port`
  /// @param mount where the engine is, mostly `transit`
  /// @param key its name there
  /// @param namespace of the service; empty: none
  /// @param tokenFile that holds the token to show; read for every request
  /// @param authorityFile certificates, PEM, that the service's is checked by; empty: those of Java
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
          throw new IllegalArgumentException("\"" + word + "\" must be without spaces");
        }
      }
      if (mount.isEmpty() || key.isEmpty() || tokenFile.isEmpty()) {
        throw new IllegalArgumentException("address, mount, key and token are needed");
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

  /// Reads a key store.
  ///
  /// @throws IllegalArgumentException naming the line that is none, and never what stands in it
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
      throw new IllegalArgumentException("it has no key");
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
          "line " + number + " is damaged" + (secret ? "" : ": " + e.getMessage()), e);
    }
    throw new IllegalArgumentException(
        "line " + number + " is no master key: it must begin with " + LOCAL + " or " + TRANSIT);
  }

  private static Transit transit(String words) {
    Map<String, String> given = new TreeMap<>();
    for (String word : words.split("\\s+", -1)) {
      int at = word.indexOf('=');
      if (at < 1) {
        throw new IllegalArgumentException("\"" + word + "\" is no NAME=VALUE");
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
      throw new IllegalArgumentException("nobody knows " + String.join(", ", given.keySet()));
    }
    return made;
  }

  private static String taken(Map<String, String> given, String name, String fallback) {
    String value = given.remove(name);
    return value == null ? fallback : value;
  }

  /// The file's text.
  public String text() {
    StringBuilder text = new StringBuilder();
    entries.forEach(entry -> text.append(entry.line()).append('\n'));
    return text.toString();
  }

  /// The same with one more, which is the newest.
  public KeyStoreText with(Entry entry) {
    List<Entry> more = new ArrayList<>(entries);
    more.add(entry);
    return new KeyStoreText(more);
  }
}
