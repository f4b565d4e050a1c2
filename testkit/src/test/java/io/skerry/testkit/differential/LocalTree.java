package io.skerry.testkit.differential;

import io.skerry.client.AclEntry;
import io.skerry.proto.types.FileType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads a local tree without using any of Skerry's code.
final class LocalTree {
  private LocalTree() {}

  /// Returns the entries below `root` by relative path.
  static SortedMap<String, Entry> read(Path root) throws IOException {
    String[] fields =
        Shell.succeed(root, "find . -mindepth 1 -printf '%P\\0%y %m %i %b\\0%l\\0'")
            .split("\0", -1);
    SortedMap<String, Integer> offsets = new TreeMap<>();
    List<String> withAcls = new ArrayList<>();
    for (int i = 0; i + 2 < fields.length; i += 3) {
      offsets.put(fields[i], i);
      if (!fields[i + 1].startsWith("l")) {
        withAcls.add(fields[i]);
      }
    }
    String[] acls =
        Shell.succeed(root, "getfacl -cnE -- " + Shell.quote(withAcls)).split("\n\n", -1);
    SortedMap<String, Entry> tree = new TreeMap<>();
    Map<String, String> firstNames = new HashMap<>();
    for (Map.Entry<String, Integer> offset : offsets.entrySet()) {
      String name = offset.getKey();
      Path path = root.resolve(name);
      String[] stat = fields[offset.getValue() + 1].split(" ", -1);
      FileType type = type(stat[0]);
      String acl = type == FileType.SYMBOLIC_LINK ? "" : acls[withAcls.indexOf(name)];
      List<AclEntry> access = parseAcl(acl, false);
      tree.put(
          name,
          new Entry(
              type,
              Integer.parseInt(stat[1], 8),
              Files.getLastModifiedTime(path, LinkOption.NOFOLLOW_LINKS).toInstant(),
              type == FileType.REGULAR
                  ? Entry.describe(Files.readAllBytes(path), 512 * Long.parseLong(stat[3]))
                  : fields[offset.getValue() + 2],
              firstNames.computeIfAbsent(stat[2], _ -> name),
              xattrs(path, type),
              access.size() > 3 ? access : List.of(),
              parseAcl(acl, true)));
    }
    return tree;
  }

  private static FileType type(String letter) {
    return switch (letter) {
      case "f" -> FileType.REGULAR;
      case "d" -> FileType.DIRECTORY;
      case "l" -> FileType.SYMBOLIC_LINK;
      case "p" -> FileType.FIFO;
      default -> throw new AssertionError("unexpected file type " + letter);
    };
  }

  private static SortedMap<String, String> xattrs(Path path, FileType type) throws IOException {
    SortedMap<String, String> xattrs = new TreeMap<>();
    if (type == FileType.REGULAR || type == FileType.DIRECTORY) {
      Files.readAttributes(path, "user:*")
          .forEach((name, value) ->
              xattrs.put("user." + name, HexFormat.of().formatHex((byte[]) value)));
    }
    return xattrs;
  }

  private static List<AclEntry> parseAcl(String text, boolean defaults) {
    return text.lines()
        .filter(line -> line.startsWith("default:") == defaults)
        .map(line -> parseAclEntry(line.replace("default:", "").split(":", -1)))
        .toList();
  }

  private static AclEntry parseAclEntry(String[] parts) {
    AclEntry.Tag tag =
        switch (parts[0]) {
          case "user" -> parts[1].isEmpty() ? AclEntry.Tag.OWNER : AclEntry.Tag.USER;
          case "group" -> parts[1].isEmpty() ? AclEntry.Tag.OWNING_GROUP : AclEntry.Tag.GROUP;
          case "mask" -> AclEntry.Tag.MASK;
          default -> AclEntry.Tag.OTHER;
        };
    return new AclEntry(
        tag, parts[1], Integer.parseInt(parts[2].replaceAll("[rwx]", "1").replace('-', '0'), 2));
  }
}
