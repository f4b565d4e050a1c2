package io.skerry.client.internal.namespace;

import io.skerry.client.EntrySharing;
import io.skerry.proto.rpc.SharingInfo;

/// Converts [EntrySharing] to and from protobuf. The enums of both have the same names.
final class EntrySharingMapper {
  private EntrySharingMapper() {}

  static EntrySharing sharing(SharingInfo message) {
    return new EntrySharing(
        EntrySharing.Origin.valueOf(message.getOrigin().name()),
        EntrySharing.Offer.valueOf(message.getOffer().name()),
        message.getGrantsList().stream().map(EntrySharingMapper::grant).toList(),
        message.getLinksList().stream()
            .map(it -> new EntrySharing.Link(it.getId(), it.getOpensPrivate()))
            .toList(),
        message.getLinksBound());
  }

  private static EntrySharing.Grant grant(SharingInfo.Grant message) {
    return new EntrySharing.Grant(
        message.getId(),
        message.getWriteId(),
        message.getGroup(),
        message.getGrantee(),
        message.getGrantor(),
        EntrySharing.Authority.valueOf(message.getAuthority().name()),
        message.getOpensPrivate());
  }

  static SharingInfo message(EntrySharing sharing) {
    SharingInfo.Builder message =
        SharingInfo.newBuilder()
            .setOrigin(SharingInfo.Origin.valueOf(sharing.origin().name()))
            .setOffer(SharingInfo.Offer.valueOf(sharing.offer().name()))
            .setLinksBound(sharing.linksBound());
    for (EntrySharing.Grant grant : sharing.grants()) {
      message
          .addGrantsBuilder()
          .setId(grant.id())
          .setWriteId(grant.writeId())
          .setGroup(grant.isGroup())
          .setGrantee(grant.grantee())
          .setGrantor(grant.grantor())
          .setAuthority(SharingInfo.Authority.valueOf(grant.authority().name()))
          .setOpensPrivate(grant.opensPrivate());
    }
    for (EntrySharing.Link link : sharing.links()) {
      message.addLinksBuilder().setId(link.id()).setOpensPrivate(link.opensPrivate());
    }
    return message.build();
  }
}
