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

/// What every call that changes a namespace has in common: find who, where and what, submit, and
/// make the answer from a fresh read.
final class FileCalls {
  private final RequestResolver access;
  private final Mutations mutations;
  private final TargetResolver targets;

  FileCalls(RequestResolver access, Mutations mutations, ReadHandles handles) {
    this.access = access;
    this.mutations = mutations;
    this.targets = new TargetResolver(access, handles);
  }

  /// What a mutation of a named file begins with.
  record Asked(RequestId id, FileRef file) {}

  /// The same, resolved: who, where and what.
  record Ask(Caller caller, RequestResolver.Place place, FileTarget target) {}

  Ask resolve(FileRef file) {
    return resolve(file, Optional.empty());
  }

  /// @param staleness how old the answer may be, if any age is allowed
  Ask resolve(FileRef file, Optional<Duration> staleness) {
    RequestResolver.Place place = access.place(file.getNamespace(), staleness);
    Caller caller = access.caller();
    return new Ask(caller, place, targets.of(file, place, caller));
  }

  /// The other file of a mutation, which must be in the namespace of the first.
  FileTarget second(FileRef other, FileRef first, Ask ask) {
    if (!other.getNamespace().equals(first.getNamespace())) {
      throw new RpcException(
          ErrorCode.CROSS_NAMESPACE,
          "namespaces " + first.getNamespace() + " and " + other.getNamespace() + " are apart");
    }
    return targets.of(other, ask.place(), ask.caller());
  }

  /// A mutation whose answer is the inode as it is now.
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

  /// A mutation whose answer is only that it is done.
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

  /// A command and the number of the request that wants it.
  record Wanted(RequestId id, Command command) {}

  <R> void submit(Ask ask, Wanted wanted, Responses.Open<R> call, GroupCalls.Reply<R> reply) {
    mutations.submit(
        new Mutations.Order(ask.place(), ask.caller(), wanted.id(), wanted.command()), call, reply);
  }

  /// The inode that a command has changed, its first id, as it is now. Somebody may have removed it
  /// before the answer was repeated: the change was made all the same.
  StatReply stat(RequestResolver.Place place, GroupCalls.Applied applied, StateReader state) {
    InodeId id = new InodeId(applied.id());
    return state
        .get(Inode.key(place.namespace().id(), id))
        .map(inode -> Replies.stat(inode, access.rows(), applied.index()))
        .orElseGet(() -> Replies.gone(id, applied.index()));
  }
}
