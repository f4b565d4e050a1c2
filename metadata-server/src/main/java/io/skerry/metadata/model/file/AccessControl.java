package io.skerry.metadata.model.file;

import java.util.List;

/// The owner, mode and access ACL of an inode, independent of the ACL table.
///
/// @param acl the entries as stored in an [Acl]; empty if the inode has none
public record AccessControl(Inode.Ownership ownership, List<Acl.Entry> acl) {
  public AccessControl {
    acl = List.copyOf(acl);
  }
}
