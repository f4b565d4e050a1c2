package io.skerry.metadata.rpc.fs;

import io.grpc.stub.StreamObserver;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.ReadHandles;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/// The steps shared by file operations: resolve the caller and target, submit the command, and
/// build the response from the applied state.
final class FileCalls {
  private final RequestResolver resolver;
  private final Mutations mutations;
  private final TargetResolver targets;

  FileCalls(RequestResolver resolver, Mutations mutations, ReadHandles handles) {
    this.resolver = resolver;
    this.mutations = mutations;
    this.targets = new TargetResolver(resolver, handles);
  }

  /// The request ID and target file of a mutation, as received.
  record FileRequest(RequestId id, FileRef file) {}

  /// The resolved caller, namespace and target of a request.
  record ResolvedFile(Caller caller, RequestResolver.Location location, FileTarget target) {}

  ResolvedFile resolve(FileRef file) {
    return resolve(file, Optional.empty());
  }

  /// @param staleness maximum age of the result; empty for a linearizable read
  ResolvedFile resolve(FileRef file, Optional<Duration> staleness) {
    RequestResolver.Location location = resolver.locate(file.getNamespace(), staleness);
    Caller caller = resolver.caller();
    return new ResolvedFile(caller, location, targets.resolve(file, location, caller));
  }

  /// Resolves the second file of a mutation, which must be in the same namespace as the first.
  FileTarget resolveSecond(FileRef other, FileRef first, ResolvedFile resolved) {
    if (!other.getNamespace().equals(first.getNamespace())) {
      throw new RpcException(
          ErrorCode.CROSS_NAMESPACE,
          "the files are in different namespaces: "
              + first.getNamespace()
              + " and "
              + other.getNamespace());
    }
    return targets.resolve(other, resolved.location(), resolved.caller());
  }

  /// Runs a mutation and responds with the inode's current attributes.
  void mutateAndStat(
      StreamObserver<StatReply> observer,
      String method,
      FileRequest request,
      Function<ResolvedFile, Command> command) {
    Responses.begin(
        observer,
        method,
        call -> {
          ResolvedFile resolved = resolve(request.file());
          submit(
              resolved,
              new ClientCommand(request.id(), command.apply(resolved)),
              call,
              (applied, view) -> stat(resolved.location(), applied, view));
        });
  }

  /// Runs a mutation and responds with its Raft index only.
  void mutate(
      StreamObserver<MutationReply> observer,
      String method,
      FileRequest request,
      Function<ResolvedFile, Command> command) {
    Responses.begin(
        observer,
        method,
        call -> {
          ResolvedFile resolved = resolve(request.file());
          submit(
              resolved,
              new ClientCommand(request.id(), command.apply(resolved)),
              call,
              (applied, view) -> MutationReply.newBuilder().setIndex(applied.index()).build());
        });
  }

  /// A command and the request ID that deduplicates it.
  record ClientCommand(RequestId id, Command command) {}

  <R> void submit(
      ResolvedFile resolved,
      ClientCommand mutation,
      Responses.PendingCall<R> call,
      GroupCalls.ReplyBuilder<R> reply) {
    mutations.submit(
        new Mutations.Mutation(
            resolved.location(), resolved.caller(), mutation.id(), mutation.command()),
        call,
        reply);
  }

  /// Returns the current attributes of the inode named by the outcome's first ID. If the inode was
  /// deleted before a retry, the response still reports success.
  StatReply stat(RequestResolver.Location location, GroupCalls.Applied applied, StateReader state) {
    InodeId id = new InodeId(applied.id());
    return state
        .get(Inode.key(location.namespace().id(), id))
        .map(inode -> Replies.stat(inode, resolver.snapshot(), applied.index()))
        .orElseGet(() -> Replies.deletedInode(id, applied.index()));
  }
}
