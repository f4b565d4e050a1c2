package io.skerry.metadata.rpc.fs;

import com.google.protobuf.ByteString;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.query.diff.CompareExtents;
import io.skerry.metadata.query.diff.DiffCursor;
import io.skerry.metadata.query.diff.DiffSnapshots;
import io.skerry.metadata.query.diff.Difference;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.proto.rpc.CompareExtentsReply;
import io.skerry.proto.rpc.CompareExtentsRequest;
import io.skerry.proto.rpc.DiffSnapshotsReply;
import io.skerry.proto.rpc.DiffSnapshotsRequest;
import io.skerry.proto.rpc.DifferenceInfo;
import io.skerry.proto.rpc.SnapshotServiceGrpc;
import io.skerry.proto.types.Macs;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Optional;

/// Implements the calls that compare snapshots and files.
record DiffCalls(HandlerDependencies shared, FileCalls files) {

  void bindTo(ServiceBuilder service) {
    service
        .unary(SnapshotServiceGrpc.getDiffSnapshotsMethod(), this::diff)
        .unary(SnapshotServiceGrpc.getCompareExtentsMethod(), this::compareExtents);
  }

  private static final int ROWS_PER_PAGE = 10_000;

  private DiffSnapshotsReply diff(DiffSnapshotsRequest request) {
    BlockingPolicy.requireBlockingThread();
    RequestResolver.Location location = shared.resolver().locate(request.getNamespace());
    int namespace = location.namespace().id();
    DiffSnapshots query =
        new DiffSnapshots(
            shared.resolver().caller(),
            namespace,
            RequestMapper.name(request.getName()),
            Optional.of(request.getTarget()).filter(it -> !it.isEmpty()).map(RequestMapper::name),
            Optional.of(request.getCursor())
                .filter(it -> !it.isEmpty())
                .map(it -> decrypt(it, namespace)),
            ROWS_PER_PAGE);
    DiffSnapshots.Page page = shared.calls().scan(location.replica(), query::execute);
    var reply = DiffSnapshotsReply.newBuilder().setIncomplete(page.incomplete());
    page.next().ifPresent(next -> reply.setCursor(encrypt(next, namespace)));
    for (DiffSnapshots.Group group : page.groups()) {
      for (Difference difference : group.differences()) {
        reply.addDifferences(
            DifferenceInfo.newBuilder()
                .setKind(DifferenceInfo.Kind.valueOf(difference.kind().name()))
                .setTypeValue(difference.type().number())
                .setPath(difference.path())
                .setOldPath(difference.oldPath())
                .setIndexInode(group.inode())
                .setIndexGeneration(group.generation()));
      }
    }
    return reply.build();
  }

  private CompareExtentsReply compareExtents(CompareExtentsRequest request) {
    BlockingPolicy.requireBlockingThread();
    FileCalls.ResolvedFile first = files.resolve(request.getFirst());
    FileTarget second = files.resolveSecond(request.getSecond(), request.getFirst(), first);
    var query = new CompareExtents(first.caller(), first.target(), second, request.getOffset());
    CompareExtents.Result result = shared.calls().read(first.location().replica(), query::execute);
    return CompareExtentsReply.newBuilder()
        .setEqual(result.equal())
        .setNextOffset(result.nextOffset())
        .build();
  }

  private ByteString encrypt(DiffCursor cursor, int namespace) {
    Secret secret = KeyRing.signing(shared.resolver().snapshot().keys().macSecrets());
    return ByteString.copyFrom(cipher(secret, namespace).wrapPadded(cursor.encode()));
  }

  private DiffCursor decrypt(ByteString cursor, int namespace) {
    if (cursor.size() < DiffCursor.BYTES || cursor.size() > 2 * DiffCursor.BYTES) {
      throw RpcException.invalid("the cursor is malformed");
    }
    for (Secret secret : shared.resolver().snapshot().keys().macSecrets()) {
      try {
        return DiffCursor.decode(cipher(secret, namespace).unwrapPadded(cursor.toByteArray()));
      } catch (GeneralSecurityException e) {
        // Another version of the secret may fit.
      }
    }
    throw RpcException.invalid("the cursor was not issued for this namespace");
  }

  private KeyWrap cipher(Secret secret, int namespace) {
    byte[] purpose = ("skerry-diff-cursor-v1|" + namespace).getBytes(StandardCharsets.UTF_8);
    return new KeyWrap(Macs.sign(shared.keys().readHandleKey(secret), purpose));
  }
}
