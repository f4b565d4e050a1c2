package io.skerry.hadoop;

import io.skerry.client.AclEntry.Tag;
import io.skerry.client.FileAcls;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclEntryScope;
import org.apache.hadoop.fs.permission.AclEntryType;
import org.apache.hadoop.fs.permission.AclStatus;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;

/// Converts ACL entries between Hadoop and the client library.
final class AclMapper {
  private AclMapper() {}

  /// Builds the status as HDFS does, omitting access entries that the permission bits already
  /// express.
  static AclStatus status(FileAcls acls) {
    List<AclEntry> entries = new ArrayList<>();
    boolean extended = acls.access().stream().anyMatch(entry -> entry.tag().isNamed());
    for (io.skerry.client.AclEntry entry : acls.access()) {
      if (extended && (entry.tag().isNamed() || entry.tag() == Tag.OWNING_GROUP)) {
        entries.add(entry(entry, AclEntryScope.ACCESS));
      }
    }
    for (io.skerry.client.AclEntry entry : acls.defaults()) {
      entries.add(entry(entry, AclEntryScope.DEFAULT));
    }
    return new AclStatus.Builder()
        .owner(acls.status().owner())
        .group(acls.status().group())
        .setPermission(SkerryFileStatus.permission(acls.status()))
        .stickyBit((acls.status().mode() & 01000) != 0)
        .addEntries(entries)
        .build();
  }

  private static AclEntry entry(io.skerry.client.AclEntry entry, AclEntryScope scope) {
    AclEntry.Builder builder =
        new AclEntry.Builder()
            .setScope(scope)
            .setType(type(entry.tag()))
            .setPermission(new FsPermission((short) (entry.permissions() << 6)).getUserAction());
    return (entry.tag().isNamed() ? builder.setName(entry.name()) : builder).build();
  }

  private static AclEntryType type(Tag tag) {
    return switch (tag) {
      case OWNER, USER -> AclEntryType.USER;
      case OWNING_GROUP, GROUP -> AclEntryType.GROUP;
      case MASK -> AclEntryType.MASK;
      case OTHER -> AclEntryType.OTHER;
    };
  }

  /// Converts the entries of one scope.
  static List<io.skerry.client.AclEntry> entries(List<AclEntry> spec, AclEntryScope scope) {
    List<io.skerry.client.AclEntry> entries = new ArrayList<>();
    for (AclEntry entry : spec) {
      if (entry.getScope() == scope) {
        String name = Optional.ofNullable(entry.getName()).orElse("");
        int permissions =
            Optional.ofNullable(entry.getPermission()).map(AclMapper::toBits).orElse(0);
        entries.add(new io.skerry.client.AclEntry(tag(entry.getType(), name), name, permissions));
      }
    }
    return entries;
  }

  /// Converts an action to rwx bits.
  static int toBits(FsAction action) {
    return (action.implies(FsAction.READ) ? 4 : 0)
        | (action.implies(FsAction.WRITE) ? 2 : 0)
        | (action.implies(FsAction.EXECUTE) ? 1 : 0);
  }

  private static Tag tag(AclEntryType type, String name) {
    return switch (type) {
      case USER -> name.isEmpty() ? Tag.OWNER : Tag.USER;
      case GROUP -> name.isEmpty() ? Tag.OWNING_GROUP : Tag.GROUP;
      case MASK -> Tag.MASK;
      case OTHER -> Tag.OTHER;
    };
  }
}
