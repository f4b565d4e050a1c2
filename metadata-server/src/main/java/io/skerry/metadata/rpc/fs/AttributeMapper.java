package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.PosixNames;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.proto.rpc.AclEntry;
import io.skerry.proto.rpc.EntryAttributesInfo;
import io.skerry.proto.rpc.ExtendedAttributeInfo;
import io.skerry.proto.rpc.RestrictionsInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Converts the attributes and ACLs in requests, resolving user and group names.
final class AttributeMapper {
  private final PosixNames names;

  AttributeMapper(RequestResolver resolver) {
    this.names = new PosixNames(resolver);
  }

  ExactAttributes exact(EntryAttributesInfo message) {
    if (message.getInherit() && message.getAclCount() + message.getDefaultAclCount() > 0) {
      throw RpcException.invalid("an entry cannot both inherit and specify an ACL");
    }
    Map<String, byte[]> xattrs = new TreeMap<>();
    for (ExtendedAttributeInfo xattr : message.getXattrsList()) {
      xattrs.put(xattr.getName(), xattr.getValue().toByteArray());
    }
    return new ExactAttributes(
        RequestMapper.mode(message.getMode()),
        message.hasAtimeNanos() ? OptionalLong.of(message.getAtimeNanos()) : OptionalLong.empty(),
        message.hasMtimeNanos() ? OptionalLong.of(message.getMtimeNanos()) : OptionalLong.empty(),
        message.hasOwner() ? OptionalInt.of(names.uid(message.getOwner())) : OptionalInt.empty(),
        message.hasGroup() ? OptionalInt.of(names.gid(message.getGroup())) : OptionalInt.empty(),
        xattrs,
        acl(message.getAclList()),
        acl(message.getDefaultAclList()),
        message.getInherit(),
        message.getMirrored(),
        message.getFromUmask(),
        message.hasSharing()
            ? Optional.of(SharingMapper.carried(message.getSharing(), names))
            : Optional.empty(),
        message.hasWriter() ? OptionalInt.of(names.uid(message.getWriter())) : OptionalInt.empty());
  }

  Restrictions restrictions(RestrictionsInfo message) {
    List<Acl.Entry> exclusions = acl(message.getExclusionsList());
    if (!exclusions.stream().allMatch(it -> it.tag().isNamed())) {
      throw RpcException.invalid("only a named user or group can be excluded");
    }
    return new Restrictions(message.getOwnerOnly(), exclusions);
  }

  List<Acl.Entry> acl(List<AclEntry> messages) {
    if (messages.size() > AclRules.MAX_ENTRIES) {
      throw RpcException.invalid("an ACL can have at most " + AclRules.MAX_ENTRIES + " entries");
    }
    List<Acl.Entry> entries = new ArrayList<>(messages.size());
    for (AclEntry message : messages) {
      Acl.Tag tag = tag(message.getTagValue());
      int id =
          switch (tag) {
            case USER -> names.uid(message.getName());
            case GROUP -> names.gid(message.getName());
            case OWNER, OWNING_GROUP, MASK, OTHER -> 0;
          };
      entries.add(new Acl.Entry(tag, id, message.getPermissions()));
    }
    return entries;
  }

  private static Acl.Tag tag(int number) {
    try {
      return Acl.Tag.ofNumber(number);
    } catch (IllegalArgumentException e) {
      throw RpcException.invalid("unknown ACL entry tag " + number);
    }
  }
}
