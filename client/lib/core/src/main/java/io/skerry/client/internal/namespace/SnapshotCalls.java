package io.skerry.client.internal.namespace;

import io.grpc.MethodDescriptor;
import io.skerry.client.FileStatus;
import io.skerry.client.SnapshotDiff;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.Snapshots;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.proto.rpc.CompareExtentsReply;
import io.skerry.proto.rpc.CompareExtentsRequest;
import io.skerry.proto.rpc.DiffSnapshotsRequest;
import io.skerry.proto.rpc.ListSnapshotsReply;
import io.skerry.proto.rpc.ListSnapshotsRequest;
import io.skerry.proto.rpc.LockSnapshotRequest;
import io.skerry.proto.rpc.RenameSnapshotRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SnapshotInfo;
import io.skerry.proto.rpc.SnapshotRequest;
import io.skerry.proto.rpc.SnapshotServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import io.skerry.proto.wire.WireEnum;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Implements [Snapshots] with metadata requests.
public final class SnapshotCalls implements Snapshots {
  private final MetadataCalls calls;

  public SnapshotCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public SnapshotStatus create(String namespace, String name) throws SkerryException {
    RemotePath root = root(namespace);
    var request =
        SnapshotRequest.newBuilder().setNamespace(root.namespace()).setName(valid(root, name));
    return status(
        root,
        mutate(
            root, SnapshotServiceGrpc.getCreateSnapshotMethod(), id -> request.setId(id).build()));
  }

  @Override
  public void delete(String namespace, String name) throws SkerryException {
    RemotePath root = root(namespace);
    var request =
        SnapshotRequest.newBuilder().setNamespace(root.namespace()).setName(valid(root, name));
    mutate(root, SnapshotServiceGrpc.getDeleteSnapshotMethod(), id -> request.setId(id).build());
  }

  @Override
  public void rename(String namespace, String name, String newName) throws SkerryException {
    RemotePath root = root(namespace);
    var request =
        RenameSnapshotRequest.newBuilder()
            .setNamespace(root.namespace())
            .setName(valid(root, name))
            .setTarget(valid(root, newName));
    mutate(root, SnapshotServiceGrpc.getRenameSnapshotMethod(), id -> request.setId(id).build());
  }

  @Override
  public void lock(String namespace, String name, Instant until) throws SkerryException {
    RemotePath root = root(namespace);
    var request =
        LockSnapshotRequest.newBuilder()
            .setNamespace(root.namespace())
            .setName(valid(root, name))
            .setUntilMillis(TimeUnit.MILLISECONDS.convert(Duration.between(Instant.EPOCH, until)));
    mutate(root, SnapshotServiceGrpc.getLockSnapshotMethod(), id -> request.setId(id).build());
  }

  @Override
  public List<SnapshotStatus> list(String namespace) throws SkerryException {
    RemotePath root = root(namespace);
    var request = ListSnapshotsRequest.newBuilder().setNamespace(root.namespace()).build();
    try {
      ListSnapshotsReply reply =
          calls.query(root, SnapshotServiceGrpc.getListSnapshotsMethod(), request);
      return reply.getSnapshotsList().stream().map(it -> status(root, it)).toList();
    } catch (SkerryException e) {
      throw withServerMessage(root, e);
    }
  }

  @Override
  public SnapshotDiff diff(String namespace, String from, Optional<String> to)
      throws SkerryException {
    RemotePath root = root(namespace);
    var request =
        DiffSnapshotsRequest.newBuilder()
            .setNamespace(root.namespace())
            .setName(valid(root, from))
            .setTarget(to.isPresent() ? valid(root, to.get()) : "");
    return new PagedDiff(
        root.toString(),
        cursor -> {
          try {
            return calls.query(
                root,
                SnapshotServiceGrpc.getDiffSnapshotsMethod(),
                request.setCursor(cursor).build());
          } catch (SkerryException e) {
            throw withServerMessage(root, e);
          }
        });
  }

  @Override
  public boolean sharesData(FileStatus first, FileStatus second) throws SkerryException {
    RemotePath path = atVersion(first);
    var request =
        CompareExtentsRequest.newBuilder()
            .setFirst(path.reference())
            .setSecond(atVersion(second).reference());
    CompareExtentsReply reply;
    do {
      reply = calls.query(path, SnapshotServiceGrpc.getCompareExtentsMethod(), request.build());
      request.setOffset(reply.getNextOffset());
    } while (reply.getNextOffset() != 0);
    return reply.getEqual();
  }

  private static RemotePath atVersion(FileStatus file) throws SkerryException {
    return RemotePath.parse(file.path()).onlyIf(file.inode(), file.version(), OptionalLong.empty());
  }

  private <Q, R> R mutate(
      RemotePath root, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    try {
      return calls.mutate(root, method, request);
    } catch (SkerryException e) {
      throw withServerMessage(root, e);
    }
  }

  /// A standard text such as "File exists" would appear to describe the namespace. Those of a
  /// denial and of a read-only replica do describe it.
  private static SkerryException withServerMessage(RemotePath root, SkerryException failure) {
    return failure.getCause() instanceof CallFailedException call
            && call.code() == failure.errorCode()
            && call.code() != ErrorCode.PERMISSION_DENIED
            && call.code() != ErrorCode.READ_ONLY
        ? root.failure(call.code(), String.valueOf(call.withoutPath().getMessage()), call)
        : failure;
  }

  private static RemotePath root(String namespace) throws SkerryException {
    RemotePath path = RemotePath.parse(namespace.startsWith("/") ? namespace : '/' + namespace);
    if (!path.isNamespaceRoot()) {
      throw path.failure(
          ErrorCode.INVALID_ARGUMENT, "Not a namespace; a snapshot covers one whole namespace");
    }
    return path;
  }

  private static String valid(RemotePath root, String name) throws SkerryException {
    Optional<ErrorCode> problem = Name.validate(name);
    if (problem.isPresent()) {
      throw root.failure(
          problem.get(),
          "Invalid snapshot name: use 1 to 255 bytes without \"/\", other than \".\" and \"..\"");
    }
    return name;
  }

  private static SnapshotStatus status(RemotePath root, SnapshotInfo snapshot) {
    return new SnapshotStatus(
        root.namespace(),
        snapshot.getName(),
        snapshot.getGeneration(),
        FileStatusMapper.instant(snapshot.getCreatedNanos()),
        snapshot.getCreator(),
        Optional.of(snapshot.getLockedUntilMillis())
            .filter(it -> it != 0)
            .map(Instant::ofEpochMilli),
        WireEnum.SNAPSHOT_SOURCE.find(snapshot.getSchedule()),
        snapshot.getLastInode());
  }
}
