package io.skerry.client.internal.namespace;

import com.google.protobuf.ByteString;
import io.skerry.client.AclEntry;
import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.cache.CacheableQuery;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.AclTag;
import io.skerry.proto.rpc.AttributeServiceGrpc;
import io.skerry.proto.rpc.GetAclReply;
import io.skerry.proto.rpc.GetAclRequest;
import io.skerry.proto.rpc.GetExtendedAttributeRequest;
import io.skerry.proto.rpc.ListExtendedAttributesRequest;
import io.skerry.proto.rpc.RemoveExtendedAttributeRequest;
import io.skerry.proto.rpc.SetAclRequest;
import io.skerry.proto.rpc.SetExtendedAttributeRequest;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/// Implements [FileAttributes] with metadata requests.
public final class AttributeCalls implements FileAttributes {
  /// Prefix that maps {@link AclEntry.Tag} names to protobuf enum names.
  private static final String PROTO_TAG_PREFIX = "ACL_";

  private final MetadataCalls calls;
  private final BiConsumer<RemotePath, FileStatus> onMtimeSet;

  /// @param onMtimeSet receives each file whose modification time [#setAll] has set
  public AttributeCalls(MetadataCalls calls, BiConsumer<RemotePath, FileStatus> onMtimeSet) {
    this.onMtimeSet = onMtimeSet;
    this.calls = calls;
  }

  @Override
  public List<String> list(String path) throws SkerryException {
    RemotePath parsed = parse(path);
    var request =
        ListExtendedAttributesRequest.newBuilder().setFile(parsed.reference(LinkPolicy.FOLLOW));
    return List.copyOf(
        calls.query(parsed, CacheableQuery.ATTRIBUTE_NAMES, request.build()).getNamesList());
  }

  @Override
  public byte[] get(String path, String name) throws SkerryException {
    RemotePath parsed = parse(path);
    var request =
        GetExtendedAttributeRequest.newBuilder()
            .setFile(parsed.reference(LinkPolicy.FOLLOW))
            .setName(name);
    return calls.query(parsed, CacheableQuery.ATTRIBUTE, request.build()).getValue().toByteArray();
  }

  @Override
  public void set(String path, String name, byte[] value, SetMode mode) throws SkerryException {
    RemotePath parsed = parse(path);
    ByteString bytes = ByteString.copyFrom(value);
    var request =
        SetExtendedAttributeRequest.newBuilder()
            .setFile(parsed.reference(LinkPolicy.FOLLOW))
            .setName(name)
            .setValue(bytes)
            .setCreate(mode == SetMode.MUST_NOT_EXIST)
            .setReplace(mode == SetMode.MUST_EXIST);
    calls.mutate(
        parsed,
        AttributeServiceGrpc.getSetExtendedAttributeMethod(),
        id -> request.setId(id).build());
  }

  @Override
  public void remove(String path, String name) throws SkerryException {
    RemotePath parsed = parse(path);
    var request =
        RemoveExtendedAttributeRequest.newBuilder()
            .setFile(parsed.reference(LinkPolicy.FOLLOW))
            .setName(name);
    calls.mutate(
        parsed,
        AttributeServiceGrpc.getRemoveExtendedAttributeMethod(),
        id -> request.setId(id).build());
  }

  @Override
  public FileAcls acl(String path) throws SkerryException {
    RemotePath parsed = parse(path);
    GetAclReply reply =
        calls.queryLinearizable(
            parsed,
            CacheableQuery.ACL,
            GetAclRequest.newBuilder().setFile(parsed.reference(LinkPolicy.FOLLOW)).build());
    return new FileAcls(
        FileStatusMapper.status(parsed, reply.getAttributes()),
        entries(parsed, reply.getAccessList()),
        entries(parsed, reply.getDefaultsList()));
  }

  private static List<AclEntry> entries(
      RemotePath path, List<io.skerry.proto.rpc.AclEntry> messages) throws SkerryException {
    List<AclEntry> entries = new ArrayList<>(messages.size());
    for (io.skerry.proto.rpc.AclEntry message : messages) {
      entries.add(
          new AclEntry(tag(path, message.getTag()), message.getName(), message.getPermissions()));
    }
    return entries;
  }

  private static AclEntry.Tag tag(RemotePath path, AclTag tag) throws SkerryException {
    for (AclEntry.Tag candidate : AclEntry.Tag.values()) {
      if (tag.name().equals(PROTO_TAG_PREFIX + candidate.name())) {
        return candidate;
      }
    }
    throw path.failure(
        ErrorCode.NOT_SUPPORTED, "the ACL has entries that this client version does not support");
  }

  @Override
  public void setAcl(String path, List<AclEntry> entries) throws SkerryException {
    setAcl(parse(path), /* defaultAcl= */ false, entries);
  }

  private void setAcl(RemotePath path, boolean defaultAcl, List<AclEntry> entries)
      throws SkerryException {
    var request =
        SetAclRequest.newBuilder()
            .setFile(path.reference(LinkPolicy.FOLLOW))
            .setDefaultAcl(defaultAcl);
    entries.forEach(entry -> request.addEntries(message(entry)));
    calls.mutate(path, AttributeServiceGrpc.getSetAclMethod(), id -> request.setId(id).build());
  }

  @Override
  public void setDefaultAcl(String path, List<AclEntry> entries) throws SkerryException {
    setAcl(parse(path), /* defaultAcl= */ true, entries);
  }

  @Override
  public List<Optional<SkerryException>> setAll(List<Map.Entry<String, EntryAttributes>> changes) {
    List<Optional<SkerryException>> failures =
        new ArrayList<>(Collections.nCopies(changes.size(), Optional.empty()));
    BatchSender sender = new BatchSender(calls);
    int next = 0;
    for (Map.Entry<String, EntryAttributes> change : changes) {
      int index = next++;
      try {
        RemotePath path = parse(change.getKey());
        sender.add(
            path,
            BatchSender.entry(path, change.getValue()).build(),
            outcome -> {
              if (outcome instanceof CreateOutcome.Failed failed) {
                failures.set(index, Optional.of(failed.failure()));
              } else if (outcome instanceof CreateOutcome.Created done
                  && change.getValue().mtime().isPresent()) {
                onMtimeSet.accept(path, done.status());
              }
            });
      } catch (SkerryException e) {
        failures.set(index, Optional.of(e));
      }
    }
    sender.flush();
    return failures;
  }

  private static RemotePath parse(String path) throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    if (parsed.isClusterRoot()) {
      throw SkerryException.of(
          ErrorCode.NOT_SUPPORTED, path, "the list of namespaces has no attributes");
    }
    return parsed;
  }

  static io.skerry.proto.rpc.AclEntry message(AclEntry entry) {
    return io.skerry.proto.rpc.AclEntry.newBuilder()
        .setTag(AclTag.valueOf(PROTO_TAG_PREFIX + entry.tag().name()))
        .setName(entry.name())
        .setPermissions(entry.permissions())
        .build();
  }
}
