package io.skerry.client.internal.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import io.skerry.client.admin.Partners;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.mirror.SignedStatement;
import io.skerry.proto.rpc.DescribeSiteReply;
import io.skerry.proto.rpc.DescribeSiteRequest;
import io.skerry.proto.rpc.LocateNamespacesRequest;
import io.skerry.proto.rpc.MirrorMutation;
import io.skerry.proto.rpc.NameSiteRequest;
import io.skerry.proto.rpc.PartnerServiceGrpc;
import io.skerry.proto.rpc.UpdatePartnerRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.SiteLocations;
import io.skerry.proto.wire.PartnerMessages;
import java.util.Base64;

/// Implements [Partners].
record PartnerCalls(MetadataCalls calls) implements Partners {
  @Override
  public SiteLocations locateNamespaces() throws SkerryException {
    return PartnerMessages.locations(
        calls.queryCluster(
            PartnerServiceGrpc.getLocateNamespacesMethod(),
            LocateNamespacesRequest.getDefaultInstance()));
  }

  @Override
  public void nameSite(String name) throws SkerryException {
    calls.administer(
        PartnerServiceGrpc.getNameSiteMethod(),
        id -> NameSiteRequest.newBuilder().setId(id).setName(name).build());
  }

  @Override
  public Description describe(String namespace, String id, String knownDigest)
      throws SkerryException {
    var request =
        DescribeSiteRequest.newBuilder()
            .setNamespace(namespace)
            .setLinkId(id)
            .setKnownDigest(knownDigest);
    DescribeSiteReply reply =
        calls.queryGroup(namespace, PartnerServiceGrpc.getDescribeSiteMethod(), request.build());
    return new Description(
        Base64.getEncoder().encodeToString(reply.getStatement().toByteArray()),
        reply.getPartnerDigest());
  }

  @Override
  public void update(String namespace, String id, String statement) throws SkerryException {
    var request = UpdatePartnerRequest.newBuilder();
    try {
      request.setStatement(SignedStatement.parseFrom(Base64.getDecoder().decode(statement)));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", "the statement is malformed", e);
    }
    var link = MirrorMutation.newBuilder().setNamespace(namespace).setLinkId(id);
    calls.administer(
        namespace,
        PartnerServiceGrpc.getUpdatePartnerMethod(),
        it -> request.setLink(link.setId(it)).build());
  }
}
