package io.skerry.metadata.rpc.fs;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.fs.RemoveExtendedAttribute;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.fs.SetExtendedAttribute;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.query.ReadAcl;
import io.skerry.metadata.query.ReadExtendedAttributes;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.proto.rpc.AclEntry;
import io.skerry.proto.rpc.AclTag;
import io.skerry.proto.rpc.AttributeServiceGrpc;
import io.skerry.proto.rpc.GetAclReply;
import io.skerry.proto.rpc.GetAclRequest;
import io.skerry.proto.rpc.GetExtendedAttributeReply;
import io.skerry.proto.rpc.GetExtendedAttributeRequest;
import io.skerry.proto.rpc.ListExtendedAttributesReply;
import io.skerry.proto.rpc.ListExtendedAttributesRequest;
import io.skerry.proto.rpc.RemoveExtendedAttributeRequest;
import io.skerry.proto.rpc.SetAclRequest;
import io.skerry.proto.rpc.SetExtendedAttributeRequest;
import io.skerry.proto.rpc.StatReply;
import java.time.Duration;
import java.util.Optional;

/// gRPC handlers for extended attributes and ACLs.
public final class AttributeHandlers implements BindableService {
  private final RequestResolver resolver;
  private final DelegatedReads reads;
  private final Mutations mutations;
  private final FileCalls files;

  public AttributeHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.reads = new DelegatedReads(shared.calls());
    this.mutations = shared.mutations();
    this.files = new FileCalls(shared);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(AttributeServiceGrpc.getServiceDescriptor())
        .unary(AttributeServiceGrpc.getListExtendedAttributesMethod(), this::listExtendedAttributes)
        .unary(AttributeServiceGrpc.getGetExtendedAttributeMethod(), this::getExtendedAttribute)
        .async(AttributeServiceGrpc.getSetExtendedAttributeMethod(), this::setExtendedAttribute)
        .async(
            AttributeServiceGrpc.getRemoveExtendedAttributeMethod(), this::removeExtendedAttribute)
        .unary(AttributeServiceGrpc.getGetAclMethod(), this::acl)
        .async(AttributeServiceGrpc.getSetAclMethod(), this::setAcl)
        .build();
  }

  private ListExtendedAttributesReply listExtendedAttributes(
      ListExtendedAttributesRequest request) {
    Optional<Duration> staleness =
        RequestMapper.staleness(request.hasStalenessMillis(), request.getStalenessMillis());
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile(), staleness);
    ReadExtendedAttributes query =
        new ReadExtendedAttributes(resolved.caller(), resolved.target(), Optional.empty());
    return reads.read(
        DelegatedReads.ReadContext.of(resolved, request.getDelegationLease(), staleness),
        (view, index) -> {
          ListExtendedAttributesReply.Builder reply =
              ListExtendedAttributesReply.newBuilder().setIndex(index);
          for (ExtendedAttribute row : query.execute(view)) {
            reply.addNames(row.name());
          }
          return reply.build();
        },
        (reply, granted) -> reply.toBuilder().setDelegation(granted).build());
  }

  private GetExtendedAttributeReply getExtendedAttribute(GetExtendedAttributeRequest request) {
    Optional<Duration> staleness =
        RequestMapper.staleness(request.hasStalenessMillis(), request.getStalenessMillis());
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile(), staleness);
    ReadExtendedAttributes query =
        new ReadExtendedAttributes(
            resolved.caller(), resolved.target(), Optional.of(request.getName()));
    return reads.read(
        DelegatedReads.ReadContext.of(resolved, request.getDelegationLease(), staleness),
        (view, index) ->
            GetExtendedAttributeReply.newBuilder()
                .setValue(ByteString.copyFrom(query.execute(view).getFirst().value()))
                .setIndex(index)
                .build(),
        (reply, granted) -> reply.toBuilder().setDelegation(granted).build());
  }

  private void setExtendedAttribute(
      SetExtendedAttributeRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new SetExtendedAttribute(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            request.getName(),
            request.getValue().toByteArray(),
            precondition(request));
    files.submitForStat(resolved, request.getId(), command, call);
  }

  private static SetExtendedAttribute.Precondition precondition(
      SetExtendedAttributeRequest request) {
    if (request.getCreate() && request.getReplace()) {
      throw RpcException.invalid("the create and replace flags are mutually exclusive");
    }
    return request.getCreate()
        ? SetExtendedAttribute.Precondition.ABSENT
        : request.getReplace()
            ? SetExtendedAttribute.Precondition.PRESENT
            : SetExtendedAttribute.Precondition.ALWAYS;
  }

  private void removeExtendedAttribute(
      RemoveExtendedAttributeRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new RemoveExtendedAttribute(
            mutations.nowNanos(), resolved.caller(), resolved.target(), request.getName());
    files.submitForStat(resolved, request.getId(), command, call);
  }

  private GetAclReply acl(GetAclRequest request) {
    Optional<Duration> staleness =
        RequestMapper.staleness(request.hasStalenessMillis(), request.getStalenessMillis());
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile(), staleness);
    FileTarget target = resolved.target();
    RootGroupSnapshot rows = resolver.snapshot();
    return reads.read(
        DelegatedReads.ReadContext.of(resolved, request.getDelegationLease(), staleness),
        (view, index) -> {
          ReadAcl.Result acls = new ReadAcl(resolved.caller(), target).execute(view);
          GetAclReply.Builder reply =
              GetAclReply.newBuilder()
                  .setAttributes(new Viewer(view, resolved.caller(), rows).attributes(acls.inode()))
                  .setIndex(index);
          acls.access().forEach(entry -> reply.addAccess(entry(entry, rows)));
          acls.defaults().forEach(entry -> reply.addDefaults(entry(entry, rows)));
          return reply.build();
        },
        (reply, granted) -> reply.toBuilder().setDelegation(granted).build());
  }

  private static AclEntry entry(Acl.Entry entry, RootGroupSnapshot rows) {
    AclEntry.Builder message =
        AclEntry.newBuilder()
            .setTag(AclTag.forNumber(entry.tag().number()))
            .setPermissions(entry.permissions())
            .setId(entry.id());
    if (entry.tag() == Acl.Tag.USER) {
      message.setName(rows.accounts().userName(entry.id()));
    } else if (entry.tag() == Acl.Tag.GROUP) {
      message.setName(rows.accounts().groupName(entry.id()));
    }
    return message.build();
  }

  private void setAcl(SetAclRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new SetAcl(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            request.getDefaultAcl(),
            new AttributeMapper(resolver).acl(request.getEntriesList()));
    files.submitForStat(resolved, request.getId(), command, call);
  }
}
