package io.skerry.client;

import io.skerry.client.AclEntry.Tag;
import java.util.ArrayList;
import java.util.List;

/// A directory's default ACL, which decides the permissions of the copies that are made in it.
///
/// @param entries the complete ACL; not empty
public record DefaultAcl(List<AclEntry> entries) {
  private static final int READ = 4;
  private static final int READ_WRITE = 6;
  private static final int READ_BY_OTHERS = 044;

  public DefaultAcl {
    entries = List.copyOf(entries);
  }

  /// Returns the mode with which a copy is created, so that the default ACL alone restricts it.
  public static int creationMode(int sourceMode, boolean directory) {
    return directory || (sourceMode & 0100) != 0 ? 0777 : 0666;
  }

  /// Like [#creationMode(int, boolean)], without the classes that cannot read the source although
  /// its umask would let them.
  public static int creationMode(int sourceMode, boolean directory, int umask) {
    int withheld = READ_BY_OTHERS & ~sourceMode & ~umask;
    return creationMode(sourceMode, directory) & ~(withheld | withheld >> 1 | withheld >> 2);
  }

  /// Returns whether `mode` lets others read a source that is more private than its umask made it.
  public static boolean exposes(int mode, int sourceMode, int umask) {
    return (mode & READ_BY_OTHERS & ~sourceMode & ~umask) != 0;
  }

  /// Returns the mode and access ACL of an entry that is created with `mode`, as in `acl(5)`.
  public EntryAttributes inherit(int mode) {
    boolean masked = entries.stream().anyMatch(entry -> entry.tag() == Tag.MASK);
    List<Tag> classes = List.of(Tag.OTHER, masked ? Tag.MASK : Tag.OWNING_GROUP, Tag.OWNER);
    List<AclEntry> acl = new ArrayList<>();
    int result = mode;
    for (AclEntry entry : entries) {
      int shift = 3 * classes.indexOf(entry.tag());
      if (shift < 0) {
        acl.add(entry);
      } else {
        result &= ~(7 << shift) | entry.permissions() << shift;
        acl.add(new AclEntry(entry.tag(), "", result >> shift & 7));
      }
    }
    return EntryAttributes.ofMode(result).withAcls(masked ? acl : List.of(), List.of());
  }

  /// Returns this ACL with the restrictions of a source's ACL: the named entries that deny reading,
  /// or that grant an account less than this ACL does. Both must identify accounts in the same way.
  public DefaultAcl restrictedBy(List<AclEntry> source) {
    List<AclEntry> result = new ArrayList<>(entries);
    for (AclEntry own : source) {
      if (!own.tag().isNamed()) {
        continue;
      }
      int index = 0;
      while (index < result.size()
          && !(result.get(index).tag() == own.tag()
              && result.get(index).name().equals(own.name()))) {
        index++;
      }
      if (index < result.size()
          && (result.get(index).permissions() & READ_WRITE & ~own.permissions()) != 0) {
        result.set(
            index,
            new AclEntry(
                own.tag(), own.name(), own.permissions() & result.get(index).permissions()));
      } else if (index == result.size() && (own.permissions() & READ) == 0) {
        result.add(new AclEntry(own.tag(), own.name(), 0));
      }
    }
    if (result.size() > entries.size() && entries.stream().noneMatch(it -> it.tag() == Tag.MASK)) {
      entries.stream()
          .filter(it -> it.tag() == Tag.OWNING_GROUP)
          .forEach(it -> result.add(new AclEntry(Tag.MASK, "", it.permissions())));
    }
    return new DefaultAcl(result);
  }
}
