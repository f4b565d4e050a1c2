package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.types.Sha256;

/// The secret of a join or access token. It is derived from the request, so that a retry returns
/// the token that the first attempt registered.

record TokenSecret(KeyRing keys, Secret mac, RequestKey request) {
  /// Uses the newest MAC secret, so that the token outlasts a running rotation.
  static TokenSecret of(KeyRing keys, RootGroupSnapshot rows, RequestId id) {
    return new TokenSecret(keys, rows.keys().newestMacSecret(), RequestMapper.request(id));
  }

  /// Returns the secret that was registered; a rotation may have begun since the first attempt.
  TokenSecret registered(GroupCalls.Applied applied, RootGroupSnapshot rows) {
    return rows.keys().macSecrets().stream()
        .filter(it -> it.version() == applied.id())
        .findFirst()
        .map(it -> new TokenSecret(keys, it, request))
        .orElseThrow(() -> RpcException.stale("the token was revoked concurrently"));
  }

  byte[] bytes() {
    return keys.tokenSecret(mac, request.session() + "|" + request.number());
  }

  byte[] hash() {
    return Sha256.of(bytes());
  }
}
