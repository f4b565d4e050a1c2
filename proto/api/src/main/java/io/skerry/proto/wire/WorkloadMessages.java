package io.skerry.proto.wire;

import io.skerry.proto.rpc.WorkloadClaimsInfo;
import io.skerry.proto.types.WorkloadClaims;

/// Converts the claims of a workload binding to and from protobuf.
public final class WorkloadMessages {
  private WorkloadMessages() {}

  public static WorkloadClaimsInfo message(WorkloadClaims claims) {
    return WorkloadClaimsInfo.newBuilder()
        .setIssuer(claims.issuer())
        .setAudience(claims.audience())
        .setSubject(claims.subject())
        .build();
  }

  public static WorkloadClaims claims(WorkloadClaimsInfo message) {
    return new WorkloadClaims(message.getIssuer(), message.getAudience(), message.getSubject());
  }
}
