package io.skerry.metadata.codec;

import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.proto.stored.ShareIndexRow;
import io.skerry.proto.stored.SharingRow;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;

/// Encodes the shares and links of inodes, and their index.
final class SharingRows {
  private SharingRows() {}

  static SharingRow message(Sharing sharing) {
    SharingRow.Builder row = SharingRow.newBuilder().setOffer(sharing.offer().number());
    for (Grant grant : sharing.grants()) {
      row.addGrantsBuilder()
          .setId(grant.id())
          .setWriteId(grant.writeId())
          .setGroup(grant.grantee().tag() == Acl.Tag.GROUP)
          .setGrantee(grant.grantee().id())
          .setGrantor(grant.grantor())
          .setAuthority(grant.authority().number())
          .setSinceNanos(grant.sinceNanos())
          .setOpensPrivate(grant.opensPrivate());
    }
    for (Sharing.Link link : sharing.links()) {
      row.addLinksBuilder().setId(link.id()).setOpensPrivate(link.opensPrivate());
    }
    for (Sharing.PendingSave save : sharing.saves()) {
      row.addSavesBuilder()
          .setName(save.name().value())
          .setInode(save.inode().value())
          .setUid(save.uid())
          .setNanos(save.nanos());
    }
    return row.build();
  }

  static Sharing sharing(SharingRow r) {
    return new Sharing(
        Sharing.Offer.ofNumber(r.getOffer()),
        r.getGrantsList().stream().map(SharingRows::grant).toList(),
        r.getLinksList().stream()
            .map(it -> new Sharing.Link(it.getId(), it.getOpensPrivate()))
            .toList(),
        r.getSavesList().stream().map(SharingRows::save).toList());
  }

  private static Grant grant(SharingRow.GrantRow r) {
    return new Grant(
        r.getId(),
        r.getWriteId(),
        new Share.Grantee(r.getGroup() ? Acl.Tag.GROUP : Acl.Tag.USER, r.getGrantee()),
        r.getGrantor(),
        Share.Authority.ofNumber(r.getAuthority()),
        r.getSinceNanos(),
        r.getOpensPrivate());
  }

  private static Sharing.PendingSave save(SharingRow.PendingSaveRow r) {
    return new Sharing.PendingSave(
        new Name(r.getName()), new InodeId(r.getInode()), r.getUid(), r.getNanos());
  }

  static ShareIndexRow message(ShareIndex r) {
    return ShareIndexRow.newBuilder()
        .setNamespace(r.namespace())
        .setKind(r.kind().number())
        .setSubject(r.subject())
        .setInode(r.inode())
        .setCount(r.count())
        .setWritable(r.writable())
        .build();
  }

  static ShareIndex row(ShareIndexRow r) {
    return new ShareIndex(
        r.getNamespace(),
        ShareIndex.Kind.ofNumber(r.getKind()),
        r.getSubject(),
        r.getInode(),
        r.getCount(),
        r.getWritable());
  }
}
