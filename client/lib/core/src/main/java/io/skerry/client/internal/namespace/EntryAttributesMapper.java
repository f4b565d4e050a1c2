package io.skerry.client.internal.namespace;

import com.google.protobuf.ByteString;
import io.skerry.client.EntryAttributes;
import io.skerry.client.Restrictions;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.EntryAttributesInfo;
import io.skerry.proto.rpc.RestrictionsInfo;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.time.Instant;

/// Converts [EntryAttributes] to their protobuf form.
public final class EntryAttributesMapper {
  private static final Instant MIN_TIME = Instant.EPOCH.plusNanos(Long.MIN_VALUE);
  private static final Instant MAX_TIME = Instant.EPOCH.plusNanos(Long.MAX_VALUE);

  private EntryAttributesMapper() {}

  /// @throws SkerryException OUT_OF_RANGE if a time cannot be stored
  public static EntryAttributesInfo message(RemotePath path, EntryAttributes attributes)
      throws SkerryException {
    var message =
        EntryAttributesInfo.newBuilder()
            .setMode(attributes.mode())
            .setInherit(attributes.inherit())
            .setMirrored(attributes.mirrored())
            .setFromUmask(attributes.fromUmask());
    if (attributes.atime().isPresent()) {
      message.setAtimeNanos(nanos(path, attributes.atime().get()));
    }
    if (attributes.mtime().isPresent()) {
      message.setMtimeNanos(nanos(path, attributes.mtime().get()));
    }
    attributes.sharing().map(EntrySharingMapper::message).ifPresent(message::setSharing);
    attributes.writer().ifPresent(message::setWriter);
    attributes.owner().ifPresent(message::setOwner);
    attributes.group().ifPresent(message::setGroup);
    attributes
        .xattrs()
        .forEach((name, value) ->
            message.addXattrsBuilder().setName(name).setValue(ByteString.copyFrom(value)));
    attributes.acl().forEach(entry -> message.addAcl(AttributeCalls.message(entry)));
    attributes.defaultAcl().forEach(entry -> message.addDefaultAcl(AttributeCalls.message(entry)));
    return message.build();
  }

  public static RestrictionsInfo message(Restrictions restrictions) {
    var message = RestrictionsInfo.newBuilder().setOwnerOnly(restrictions.isPrivate());
    restrictions
        .exclusions()
        .forEach(entry -> message.addExclusions(AttributeCalls.message(entry)));
    return message.build();
  }

  private static long nanos(RemotePath path, Instant time) throws SkerryException {
    if (time.isBefore(MIN_TIME) || time.isAfter(MAX_TIME)) {
      throw path.failure(
          ErrorCode.OUT_OF_RANGE,
          "the time " + time + " is outside the supported years 1677 to 2262");
    }
    return Duration.between(Instant.EPOCH, time).toNanos();
  }
}
