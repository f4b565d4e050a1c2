package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.rules.inode.CarriedSharing;
import io.skerry.metadata.rules.inode.SystemAttribute;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.Attributes;

/// Converts inodes to the attributes that one caller sees.
///
/// @param rows supplies the names of users and groups
record Viewer(StateReader state, Caller caller, RootGroupSnapshot rows) {
  Attributes attributes(Inode inode) {
    int mode = Privacy.shownMode(state, caller, inode);
    Attributes.Builder attributes = Attributes.newBuilder();
    if (CarriedSharing.isAvailableTo(caller)) {
      CarriedSharing.of(state, inode)
          .ifPresent(it -> attributes.setSharing(SharingMapper.message(it, rows)));
      int writer = LastWrite.of(inode).uid();
      if (writer != inode.ownership().uid()) {
        attributes.setWriter(rows.accounts().userName(writer));
      }
    }
    return attributes
        .setInode(inode.id().value())
        .setType(io.skerry.proto.rpc.FileType.forNumber(inode.type().number()))
        .setMode(mode)
        .setFromUmask(Privacy.isShownByLocation(inode))
        .setPrivateDespiteMode(
            (inode.extras().acl() != 0 && Privacy.isPrivate(state, inode))
                || (!caller.isMirror() && Privacy.hasBecomePrivate(state, inode)))
        .setHasShares(caller.link().isEmpty() && !caller.active(inode.sharing().grants()).isEmpty())
        .setMovedByOther(inode.extras().movedByOther())
        .setUid(inode.ownership().uid())
        .setGid(inode.ownership().gid())
        .setOwner(rows.accounts().userName(inode.ownership().uid()))
        .setGroup(rows.accounts().groupName(inode.ownership().gid()))
        .setSize(inode.size())
        .setHoleBytes(inode.extras().holeBytes())
        .setLinks(inode.links())
        .setAtimeNanos(inode.times().atimeNanos())
        .setMtimeNanos(inode.times().mtimeNanos())
        .setCtimeNanos(inode.times().ctimeNanos())
        .setVersion(inode.version())
        .setLinkTarget(inode.linkTarget())
        .setDevice(inode.extras().device())
        .setAcl(inode.extras().acl() != 0 || inode.extras().defaultAcl() != 0)
        .setAclId(inode.extras().acl())
        .setNoExtendedAttributes(
            inode.extras().attributeBytes() == 0 && !SystemAttribute.exists(inode))
        .build();
  }
}
