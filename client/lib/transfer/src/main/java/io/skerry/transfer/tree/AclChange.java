package io.skerry.transfer.tree;

import io.skerry.client.AclEntry;
import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import java.util.List;
import java.util.stream.Stream;

/// A change to the ACLs of an entry, as `setfacl` expresses it. The mask is recalculated unless it
/// is set, but an entry that the change does not name never gains permissions.
///
/// @param removeAll whether to start from the owner, owning group and other entries alone
/// @param removeDefault whether to start without a default ACL
public record AclChange(
    List<EntrySpec> toSet, List<EntrySpec> toRemove, boolean removeAll, boolean removeDefault) {
  /// An entry to set or remove.
  ///
  /// @param defaultAcl whether it applies to the default ACL rather than the access ACL
  /// @param conditionalExecute whether it has the permission `X`
  public record EntrySpec(boolean defaultAcl, AclEntry entry, boolean conditionalExecute) {
    /// Resolves `X`, which is `x` for a directory and for a file that is already executable.
    public EntrySpec on(boolean directory, int mode) {
      boolean execute = conditionalExecute && (directory || (mode & 0111) != 0);
      return new EntrySpec(
          defaultAcl,
          new AclEntry(entry.tag(), entry.name(), entry.permissions() | (execute ? 1 : 0)),
          false);
    }
  }

  public AclChange {
    toSet = List.copyOf(toSet);
    toRemove = List.copyOf(toRemove);
  }

  /// Reads, edits and writes the ACLs of one entry, unless it is a symbolic link. Not atomic.
  public void apply(FileAttributes attributes, String path, FileStatus status)
      throws SkerryException {
    if (status.isSymbolicLink()) {
      return;
    }
    boolean directory = status.isDirectory();
    List<EntrySpec> resolved = toSet.stream().map(it -> it.on(directory, status.mode())).toList();
    FileAcls acls = attributes.acl(path);
    if (removeAll || affects(false)) {
      AclEdit edit = new AclEdit(acls.access(), removeAll);
      edit.apply(resolved, toRemove, /* defaultAcl= */ false);
      attributes.setAcl(path, edit.entries());
    }
    boolean clearDefault = removeAll || removeDefault;
    if (!directory || (!clearDefault && !affects(true))) {
      return;
    }
    AclEdit edit = new AclEdit(clearDefault ? List.of() : acls.defaults(), /* minimal= */ false);
    if (affects(true)) {
      edit.addMissingBaseEntries(new AclEdit(acls.access(), /* minimal= */ true).entries());
      edit.apply(resolved, toRemove, /* defaultAcl= */ true);
    }
    if (affects(true) || !acls.defaults().isEmpty()) {
      attributes.setDefaultAcl(path, edit.entries());
    }
  }

  private boolean affects(boolean defaultAcl) {
    return Stream.concat(toSet.stream(), toRemove.stream())
        .anyMatch(spec -> spec.defaultAcl() == defaultAcl);
  }
}
