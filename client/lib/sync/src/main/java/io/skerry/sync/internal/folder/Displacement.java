package io.skerry.sync.internal.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskException;
import io.skerry.disk.DiskException.Kind;
import io.skerry.disk.Stat;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/// The intent to move the entry at `path` into a batch directory. It is durable in the batch's
/// index before the entry moves, so that recovery can classify whatever it finds there.
///
/// @param slot the position of the operation in its batch
/// @param size the expected size of a file; -1 for other types
/// @param mtime the expected mtime of a file
/// @param oldContent the expected [#content]; empty if unknown
/// @param newContent the [#content] of the replacement; empty if there is none
record Displacement(
    int slot, String path, long size, long mtime, String oldContent, String newContent) {
  static final String INDEX = "index";

  /// Files up to this size are hashed again when their timestamps are not conclusive.
  static final long MAX_REHASH_BYTES = 4 << 20;

  private static final int MAX_NAME_CODE_POINTS = 56;
  private static final Pattern LINE = Pattern.compile("\\d{1,9}( -?\\d+){2}( \\w*){2} \\S+ ;");

  static Displacement of(int slot, String path, Entry expected, Entry replacement) {
    return new Displacement(
        slot,
        path,
        expected.isFile() ? expected.size() : -1,
        expected.attributes().mtime(),
        content(expected),
        content(replacement));
  }

  /// Returns a name in a batch directory that ends like the name of `path`.
  static String fileName(int slot, String path) {
    String name = TreePath.name(path);
    int excess = Math.max(0, name.codePointCount(0, name.length()) - MAX_NAME_CODE_POINTS);
    return slot + "-" + name.substring(name.offsetByCodePoints(0, excess));
  }

  /// Returns the name of the replacement and, after the exchange, of the replaced entry.
  String exchangedName() {
    return fileName(slot, path);
  }

  /// Returns the name of the entry if it was moved without an exchange.
  String removedName() {
    return "removed-" + exchangedName();
  }

  private static String content(Entry entry) {
    return entry.type() == Entry.Type.LINK
        ? "link" + Digest.of(entry.detail().getBytes(UTF_8))
        : Objects.toString(entry.digest(), "");
  }

  /// Returns a string that identifies the type and content of an entry.
  static String content(Descriptor batch, String name) throws IOException {
    Stat status = batch.status(name);
    if (!status.isFile()) {
      return status.isLink() ? "link" + Digest.of(batch.readLink(name)) : "other";
    }
    try (Descriptor file = batch.open(name)) {
      return FileSource.digest(file).toString();
    } catch (DiskException e) {
      if (e.is(Kind.DENIED)) {
        return "unreadable";
      }
      throw e;
    }
  }

  /// Returns whether an entry exists and differs from the expected one.
  ///
  /// @param rehash whether to hash a small file even if its size and mtime are as expected
  boolean isEdited(Descriptor batch, String name, boolean rehash) throws IOException {
    Stat status = batch.status(name);
    boolean looksEqual = status.isFile() && status.size() == size && status.mtimeNanos() == mtime;
    if (!status.exists()
        || (looksEqual && (!rehash || oldContent.isEmpty() || size > MAX_REHASH_BYTES))) {
      return false;
    }
    return !content(batch, name).equals(oldContent);
  }

  static void writeIndex(Descriptor batch, List<Displacement> intents) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Displacement intent : intents) {
      text.append(intent.toLine());
    }
    try (Descriptor index = batch.openOrCreate(INDEX)) {
      index.write(0, text.toString().getBytes(UTF_8));
      index.sync();
    }
    batch.sync();
  }

  private String toLine() {
    String escaped = URLEncoder.encode(path, UTF_8).replace("%2F", "/");
    return slot
        + " "
        + size
        + " "
        + mtime
        + " "
        + oldContent
        + " "
        + newContent
        + " "
        + escaped
        + " ;\n";
  }

  /// Reads a batch's index. Torn lines are skipped: no entry has moved in that case.
  static List<Displacement> readIndex(Descriptor batch) throws IOException {
    if (!batch.status(INDEX).exists()) {
      return List.of();
    }
    try (Descriptor index = batch.open(INDEX)) {
      return new String(index.readAll(), UTF_8)
          .lines()
          .filter(line -> line.indexOf(0) < 0 && LINE.matcher(line).matches())
          .map(Displacement::parse)
          .toList();
    } catch (IllegalArgumentException e) {
      throw new IOException(batch.pathOf(INDEX) + ": the file is corrupt", e);
    }
  }

  private static Displacement parse(String line) {
    String[] fields = line.split(" ", -1);
    return new Displacement(
        Integer.parseInt(fields[0]),
        URLDecoder.decode(fields[5], UTF_8),
        Long.parseLong(fields[1]),
        Long.parseLong(fields[2]),
        fields[3],
        fields[4]);
  }
}
