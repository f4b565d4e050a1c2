package io.skerry.metadata.rules.conversion;

import io.skerry.metadata.model.file.AccessControl;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/// Everything in an inode that decides who may access it and its future entries.
///
/// @param acl the complete access ACL, which includes the permission bits
@RecordBuilder
record EntryAccess(
    List<Acl.Entry> acl, List<Acl.Entry> defaults, ModeOrigin origin, Sharing.Offer offer)
    implements EntryAccessBuilder.With {
  static EntryAccess of(StateReader state, Inode inode) {
    int namespace = inode.namespace();
    return new EntryAccess(
        AclRules.expand(
            inode.ownership().mode(), Acls.entries(state, namespace, inode.extras().acl())),
        Acls.entries(state, namespace, inode.extras().defaultAcl()),
        inode.ownership().origin(),
        inode.sharing().offer());
  }

  EntryAccess withoutWithdrawn(ShareEntries entries, boolean trashed) {
    return withAcl(entries.withoutWithdrawn(acl, trashed))
        .withDefaults(entries.withoutWithdrawn(defaults, trashed));
  }

  AccessControl control(Inode inode) {
    Inode.Ownership ownership = inode.ownership();
    return new AccessControl(
        ownership.withMode(AclRules.mode(acl, ownership.mode())).withOrigin(origin),
        AclRules.storedEntries(acl));
  }

  /// Returns the inode with this access, and moves its references to the new ACLs. The trash
  /// watermark stays, because nobody gains access.
  Inode applyTo(Overlay state, Inode inode) {
    if (equals(of(state, inode))) {
      return inode;
    }
    Acls acls = new Acls(state, inode.namespace());
    AccessControl control = control(inode);
    InodeExtras extras =
        inode.extras().withAcl(acls.acquire(control.acl())).withDefaultAcl(acls.acquire(defaults));
    acls.release(inode.extras().acl());
    acls.release(inode.extras().defaultAcl());
    return inode
        .withExtras(extras)
        .withOwnership(control.ownership())
        .withSharing(inode.sharing().withOffer(offer));
  }
}
