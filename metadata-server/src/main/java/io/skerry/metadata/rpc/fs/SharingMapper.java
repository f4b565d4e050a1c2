package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.PosixNames;
import io.skerry.metadata.rules.inode.CarriedSharing;
import io.skerry.proto.rpc.SharingInfo;
import java.util.ArrayList;
import java.util.List;

/// Converts [CarriedSharing] to and from protobuf. The enums of both have the same names.
final class SharingMapper {
  private SharingMapper() {}

  static SharingInfo message(CarriedSharing carried, RootGroupSnapshot rows) {
    SharingInfo.Builder message =
        SharingInfo.newBuilder()
            .setOrigin(
                carried.ownerOnly()
                    ? SharingInfo.Origin.UMASK
                    : SharingInfo.Origin.valueOf(carried.origin().name()))
            .setOffer(SharingInfo.Offer.valueOf(carried.sharing().offer().name()))
            .setLinksBound(carried.linksBound());
    for (Grant grant : carried.sharing().grants()) {
      boolean group = grant.grantee().tag() == Acl.Tag.GROUP;
      int id = grant.grantee().id();
      message
          .addGrantsBuilder()
          .setId(grant.id())
          .setWriteId(grant.writeId())
          .setGroup(group)
          .setGrantee(group ? rows.accounts().groupName(id) : rows.accounts().userName(id))
          .setGrantor(rows.accounts().userName(grant.grantor()))
          .setAuthority(SharingInfo.Authority.valueOf(grant.authority().name()))
          .setOpensPrivate(grant.opensPrivate());
    }
    for (Sharing.Link link : carried.sharing().links()) {
      message.addLinksBuilder().setId(link.id()).setOpensPrivate(link.opensPrivate());
    }
    return message.build();
  }

  static CarriedSharing carried(SharingInfo message, PosixNames names) {
    if (Math.max(message.getGrantsCount(), message.getLinksCount()) > CarriedSharing.MAX_ENTRIES
        || message.getOrigin() == SharingInfo.Origin.UNRECOGNIZED
        || message.getOffer() == SharingInfo.Offer.UNRECOGNIZED) {
      throw malformed();
    }
    List<Grant> grants = new ArrayList<>();
    message.getGrantsList().forEach(it -> grants.add(grant(it, names)));
    List<Sharing.Link> links =
        message.getLinksList().stream()
            .map(it -> new Sharing.Link(it.getId(), it.getOpensPrivate()))
            .toList();
    if (grants.stream().map(Grant::grantee).distinct().count() < grants.size()
        || links.stream().map(Sharing.Link::id).distinct().count() < links.size()) {
      throw malformed();
    }
    boolean umask = message.getOrigin() == SharingInfo.Origin.UMASK;
    return new CarriedSharing(
        umask ? ModeOrigin.DEFAULT : ModeOrigin.valueOf(message.getOrigin().name()),
        umask,
        new Sharing(Sharing.Offer.valueOf(message.getOffer().name()), grants, links, List.of()),
        message.getLinksBound());
  }

  private static Grant grant(SharingInfo.Grant message, PosixNames names) {
    if (message.getId() == 0 || message.getAuthority() == SharingInfo.Authority.UNRECOGNIZED) {
      throw malformed();
    }
    return new Grant(
        message.getId(),
        message.getWriteId(),
        message.getGroup()
            ? Share.Grantee.group(names.gid(message.getGrantee()))
            : Share.Grantee.user(names.uid(message.getGrantee())),
        names.uid(message.getGrantor()),
        Share.Authority.valueOf(message.getAuthority().name()),
        0,
        message.getOpensPrivate());
  }

  private static RpcException malformed() {
    return RpcException.invalid("the sharing of an entry has too many, repeated or unknown values");
  }
}
