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
  private final RequestResolver access;
  private final Mutations mutations;
  private final TargetResolver targets;

  FileCalls(RequestResolver access, Mutations mutations, ReadHandles handles) {
    this.access = access;
    this.mutations = mutations;
    this.targets = new TargetResolver(access, handles);
  }

  /// The request ID and target file of a mutation, as received.
  record Asked(RequestId id, FileRef file) {}

  /// The resolved caller, namespace and target of a request.
  record Ask(Caller caller, RequestResolver.Place place, FileTarget target) {}

  Ask resolve(FileRef file) {
    return resolve(file, Optional.empty());
  }

  /// @param staleness maximum age of the result; empty for a linearizable read
  Ask resolve(FileRef file, Optional<Duration> staleness) {
    RequestResolver.Place place = access.place(file.getNamespace(), staleness);
    Caller caller = access.caller();
    return new Ask(caller, place, targets.of(file, place, caller));
  }

  /// Resolves the second file of a mutation, which must be in the same namespace as the first.
  FileTarget second(FileRef other, FileRef first, Ask ask) {
    if (!other.getNamespace().equals(first.getNamespace())) {
      throw new RpcException(
          ErrorCode.CROSS_NAMESPACE,
          "the files are in different namespaces: " + first.getNamespace() + " and " + other.getNamespace());
    }
    return targets.of(other, ask.place(), ask.caller());
  }

  /// Runs a mutation and responds with the inode's current attributes.
  void changed(
      StreamObserver<StatReply> observer,
      String method,
      Asked asked,
      Function<Ask, Command> command) {
    Responses.begin(
        observer,
        method,
        call -> {
          Ask ask = resolve(asked.file());
          submit(
              ask,
              new Wanted(asked.id(), command.apply(ask)),
              call,
              (applied, view) -> stat(ask.place(), applied, view));
        });
  }

  /// Runs a mutation and responds with its Raft index only.
  void removed(
      StreamObserver<MutationReply> observer,
      String method,
      Asked asked,
      Function<Ask, Command> command) {
    Responses.begin(
        observer,
        method,
        call -> {
          Ask ask = resolve(asked.file());
          submit(
              ask,
              new Wanted(asked.id(), command.apply(ask)),
              call,
              (applied, view) -> MutationReply.newBuilder().setIndex(applied.index()).build());
        });
  }

  /// A command and the request ID that deduplicates it.
  record Wanted(RequestId id, Command command) {}

  <R> void submit(Ask ask, Wanted wanted, Responses.Open<R> call, GroupCalls.Reply<R> reply) {
    mutations.submit(
        new Mutations.Order(ask.place(), ask.caller(), wanted.id(), wanted.command()), call, reply);
  }

  /// Returns the current attributes of the inode named by the outcome's first ID. If the inode was
  /// deleted before a retry, the response still reports success.
  StatReply stat(RequestResolver.Place place, GroupCalls.Applied applied, StateReader state) {
    InodeId id = new InodeId(applied.id());
    return state
        .get(Inode.key(place.namespace().id(), id))
        .map(inode -> Replies.stat(inode, access.rows(), applied.index()))
        .orElseGet(() -> Replies.gone(id, applied.index()));
  }
}
