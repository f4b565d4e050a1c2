package io.skerry.cli.permission;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.transfer.tree.AclChange.EntrySpec;
import java.util.ArrayList;
import java.util.List;

/// Parses and formats ACL entries in `getfacl` and `setfacl` syntax, such as `user:bob:rw-`.
final class AclText {
  private AclText() {}

  /// Parses a comma-separated list of `[d:]KIND:[NAME][:PERMISSIONS]`.
  ///
  /// @param withPermissions whether each entry must include permissions
  static List<EntrySpec> parse(String text, boolean withPermissions) {
    List<EntrySpec> specs = new ArrayList<>();
    for (String item : text.split(",", -1)) {
      specs.add(parseEntry(item.strip(), withPermissions));
    }
    return specs;
  }

  private static EntrySpec parseEntry(String item, boolean withPermissions) {
    boolean defaultAcl = item.startsWith("d:") || item.startsWith("default:");
    String[] parts = item.substring(defaultAcl ? item.indexOf(':') + 1 : 0).split(":", -1);
    boolean shortForm =
        withPermissions
            && parts.length == 2
            && (isKind(parts[0], "mask") || isKind(parts[0], "other"));
    if (!shortForm && parts.length != 3 && (withPermissions || parts.length != 2)) {
      throw invalidEntry(item);
    }
    String name = shortForm ? "" : parts[1];
    Tag tag = tag(parts[0], name, item);
    int permissions = withPermissions ? permissions(parts[parts.length - 1], item) : 0;
    boolean conditional = withPermissions && parts[parts.length - 1].contains("X");
    return new EntrySpec(defaultAcl, new AclEntry(tag, name, permissions), conditional);
  }

  private static Tag tag(String kind, String name, String item) {
    if (isKind(kind, "user")) {
      return name.isEmpty() ? Tag.OWNER : Tag.USER;
    }
    if (isKind(kind, "group")) {
      return name.isEmpty() ? Tag.OWNING_GROUP : Tag.GROUP;
    }
    if (name.isEmpty() && isKind(kind, "mask")) {
      return Tag.MASK;
    }
    if (name.isEmpty() && isKind(kind, "other")) {
      return Tag.OTHER;
    }
    throw invalidEntry(item);
  }

  private static boolean isKind(String text, String kind) {
    return text.equals(kind) || text.equals(kind.substring(0, 1));
  }

  private static int permissions(String text, String item) {
    if (text.matches("[0-7]")) {
      return Integer.parseInt(text);
    }
    if (!text.matches("[rwxX-]{1,4}")) {
      throw invalidEntry(item);
    }
    return (text.contains("r") ? 4 : 0)
        | (text.contains("w") ? 2 : 0)
        | (text.contains("x") ? 1 : 0);
  }

  private static CommandException invalidEntry(String item) {
    return CommandException.usage(
        "setfacl: invalid ACL entry \""
            + item
            + "\"; expected user:NAME:rw-, group:NAME:r-x, mask::rw- or other::---, prefixed with"
            + " d: for the default ACL");
  }

  /// Formats an entry as `getfacl` does.
  static String format(AclEntry entry) {
    String kind =
        switch (entry.tag()) {
          case OWNER, USER -> "user";
          case OWNING_GROUP, GROUP -> "group";
          case MASK -> "mask";
          case OTHER -> "other";
        };
    return kind + ':' + entry.name() + ':' + permissions(entry.permissions());
  }

  static String permissions(int permissions) {
    return ((permissions & 4) != 0 ? "r" : "-")
        + ((permissions & 2) != 0 ? "w" : "-")
        + ((permissions & 1) != 0 ? "x" : "-");
  }
}
