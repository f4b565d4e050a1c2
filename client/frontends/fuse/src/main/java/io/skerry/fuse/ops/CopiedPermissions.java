package io.skerry.fuse.ops;

import io.skerry.client.AclEntry;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.tree.Node;
import java.util.List;
import java.util.Optional;

/// Keeps copies in a shared directory usable for its members (ADR 0047).
///
/// `cp -p`, `mv`, `tar` and `rsync` create an entry and then give it the mode of their source,
/// which would replace the inherited ACL or its mask. Such a change by the thread that created the
/// entry counts as part of the creation, unless it makes the entry more private than the umask
/// does. A change by any other process is an ordinary `chmod` or `setfacl`.
final class CopiedPermissions {
  private static final int GROUP_READ = 040;

  private CopiedPermissions() {}

  static void onCreated(Node node, FileStatus status, int thread, int umask) {
    node.setCreator(
        status.hasAcl() && thread != 0
            ? Optional.of(new Node.Creator(thread, umask))
            : Optional.empty());
  }

  /// Returns the new status if the change was part of the creation.
  static Optional<FileStatus> onModeSet(RequestContext context, Node node, int thread, int mode)
      throws SkerryException, FuseException {
    Optional<Node.Creator> creator = node.creator().filter(it -> it.thread() == thread);
    if (creator.isEmpty()) {
      return Optional.empty();
    }
    boolean keepMask = ((mode | creator.get().umask()) & GROUP_READ) == 0;
    return Optional.of(context.files().shares().reapply(context.pathForUpdate(node), keepMask));
  }

  /// @param entries empty if the ACL was removed
  static void onAclSet(
      RequestContext context, Node node, int thread, boolean isDefault, List<AclEntry> entries)
      throws SkerryException, FuseException {
    if (node.creator().filter(it -> it.thread() == thread).isEmpty()) {
      return;
    }
    if (entries.stream().anyMatch(it -> it.tag().isNamed())) {
      node.setCreator(Optional.empty()); // the program manages ACLs itself
    } else if (isDefault || entries.isEmpty()) {
      var _ = context.files().shares().reapply(context.pathForUpdate(node), /* keepMask= */ true);
    } else {
      int group =
          entries.stream()
              .filter(it -> it.tag() == AclEntry.Tag.OWNING_GROUP)
              .mapToInt(AclEntry::permissions)
              .sum();
      var _ = onModeSet(context, node, thread, group << 3);
    }
  }
}
