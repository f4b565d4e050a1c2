package io.skerry.client.internal.admin;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.skerry.client.admin.Rollbacks;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.AcknowledgeRollbackRequest;
import io.skerry.proto.rpc.EndReviewRequest;
import io.skerry.proto.rpc.ProgressExchange;
import io.skerry.proto.rpc.RollbackServiceGrpc;

/// Implements [Rollbacks] with requests to the root group.
record RollbackCalls(MetadataCalls calls) implements Rollbacks {
  @Override
  public void acknowledge(boolean force) throws SkerryException {
    acknowledge(force, /* confirmed= */ false);
  }

  @Override
  public void acknowledge(boolean force, boolean confirmed) throws SkerryException {
    calls.administer(
        RollbackServiceGrpc.getAcknowledgeRollbackMethod(),
        id ->
            AcknowledgeRollbackRequest.newBuilder()
                .setId(id)
                .setForce(force)
                .setConfirmed(confirmed)
                .build());
  }

  @Override
  public void endReview() throws SkerryException {
    calls.administer(
        RollbackServiceGrpc.getEndReviewMethod(),
        id -> EndReviewRequest.newBuilder().setId(id).build());
  }

  @Override
  public void renewTokenAt(Rollbacks partner) throws SkerryException {
    byte[] next =
        send(
            RollbackServiceGrpc.getExchangeProgressMethod(), partner.keepPartnerToken(new byte[0]));
    if (next.length > 0) {
      partner.keepPartnerToken(next);
    }
  }

  @Override
  public byte[] keepPartnerToken(byte[] token) throws SkerryException {
    return send(RollbackServiceGrpc.getKeepPartnerTokenMethod(), token);
  }

  private byte[] send(MethodDescriptor<ProgressExchange, ProgressExchange> method, byte[] token)
      throws SkerryException {
    var request = ProgressExchange.newBuilder().setToken(ByteString.copyFrom(token)).build();
    return calls.queryCluster(method, request).getToken().toByteArray();
  }
}
