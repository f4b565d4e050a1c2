package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.batch.CommandSequence;
import io.skerry.metadata.command.fs.FencedRemoval;
import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.ReadHandles;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTarget.OpenProof;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StepsReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The steps shared by file operations: resolve the caller and target, submit the command, and
/// build the response from the applied state.
final class FileCalls {
  private final RequestResolver resolver;
  private final Mutations mutations;
  private final ReadHandles handles;
  private final KeyRing keys;

  FileCalls(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.keys = shared.keys();
    this.mutations = shared.mutations();
    this.handles = shared.capabilities().readHandles();
  }

  /// The resolved caller, namespace and target of a request.
  record ResolvedFile(Caller caller, RequestResolver.Location location, FileTarget target) {}

  ResolvedFile resolve(FileRef file) {
    return resolve(file, Optional.empty());
  }

  /// @param staleness maximum age of the result; empty for a linearizable read
  ResolvedFile resolve(FileRef file, Optional<Duration> staleness) {
    List<String> path = file.getBase() <= InodeId.ROOT.value() ? file.getNamesList() : List.of();
    RequestResolver.Location location = resolver.locateFiles(file.getNamespace(), staleness, path);
    Caller caller = resolver.caller(location);
    return new ResolvedFile(caller, location, target(file, location, caller));
  }

  ResolvedFile resolveRoot(String namespace) {
    return resolve(FileRef.newBuilder().setNamespace(namespace).build());
  }

  static void requireStepCount(int steps) {
    if (steps == 0 || steps > CommandSequence.MAX_STEPS) {
      throw RpcException.invalid(
          "a batch must have 1 to " + CommandSequence.MAX_STEPS + " entries");
    }
  }

  /// Submits a [CommandSequence] and responds with the error of each executed step.
  void submitSteps(
      ResolvedFile resolved,
      RequestId id,
      List<ClientCommand> steps,
      Responses.PendingCall<StepsReply> call) {
    submit(
        resolved,
        id,
        new CommandSequence(resolved.target().namespace(), steps),
        call,
        (applied, _) -> {
          StepsReply.Builder reply = StepsReply.newBuilder();
          for (Outcome outcome : CommandSequence.stepOutcomes(applied.outcome())) {
            ErrorDetail.Builder result = reply.addResultsBuilder();
            if (outcome instanceof Outcome.Rejected(ErrorCode code, String message)) {
              result.setCode(code.number()).setMessage(message);
            }
          }
          return reply.build();
        });
  }

  /// Resolves the second file of a mutation, which must be in the same namespace as the first.
  FileTarget resolveSecond(FileRef other, FileRef first, ResolvedFile resolved) {
    if (!other.getNamespace().equals(first.getNamespace())) {
      throw new RpcException(
          ErrorCode.CROSS_NAMESPACE,
          "the files are in different namespaces: "
              + first.getNamespace()
              + " and "
              + RequestMapper.sanitize(other.getNamespace()));
    }
    return target(other, resolved.location(), resolved.caller());
  }

  /// A conditional removal must not discard data unnoticed, including data not yet committed.
  ClientCommand fenceIfConditional(
      ResolvedFile resolved, FileTarget target, ClientCommand removal) {
    Namespace namespace = resolved.location().namespace();
    return target.precondition().isEmpty() || namespace.isErased()
        ? removal
        : new FencedRemoval(resolved.caller(), target, keys.newFileKey(namespace), removal);
  }

  /// Submits a command and responds with the inode's current attributes.
  void submitForStat(
      ResolvedFile resolved,
      RequestId id,
      ClientCommand command,
      Responses.PendingCall<StatReply> call) {
    submit(
        resolved,
        id,
        command,
        call,
        (applied, view) -> stat(resolved.location(), resolved.caller(), applied, view));
  }

  /// Submits a command and responds with its Raft index only.
  void submitForIndex(
      ResolvedFile resolved,
      RequestId id,
      ClientCommand command,
      Responses.PendingCall<MutationReply> call) {
    submit(resolved, id, command, call, (applied, _) -> applied.toReply());
  }

  <R> void submit(
      ResolvedFile resolved,
      RequestId id,
      ClientCommand command,
      Responses.PendingCall<R> call,
      GroupCalls.ReplyBuilder<R> reply) {
    mutations.submit(
        new Mutations.Mutation(resolved.location(), resolved.caller(), id, command), call, reply);
  }

  /// Returns the current attributes of the inode named by the outcome's first ID. If the inode was
  /// deleted before a retry, the response still reports success.
  StatReply stat(
      RequestResolver.Location location,
      Caller caller,
      GroupCalls.Applied applied,
      StateReader state) {
    InodeId id = new InodeId(applied.id());
    return state
        .get(Inode.key(location.namespace().id(), id))
        .map(inode ->
            Replies.stat(new Viewer(state, caller, resolver.snapshot()), inode, applied.index()))
        .orElseGet(() -> Replies.deletedInode(id, applied.index()));
  }

  /// Converts a file reference, which is either a path or an open handle.
  private FileTarget target(FileRef file, RequestResolver.Location location, Caller caller) {
    FileTarget target = RequestMapper.target(file, location.namespace(), caller);
    if (file.getHandle().isEmpty()) {
      return target;
    }
    if (!target.names().isEmpty()) {
      throw RpcException.invalid(
          "a request with a handle must identify the file by inode, not by path");
    }
    List<Secret> macs = resolver.snapshot().keys().macSecrets();
    if (handles.isRetired(file.getHandle(), macs)) {
      throw new RpcException(
          ErrorCode.HANDLE_RETIRED, "the MAC secret was rotated; open the file again");
    }
    ReadHandles.VerifiedHandle opened =
        handles.verify(file.getHandle(), caller.sessionOwner(), macs);
    if (resolver.snapshot().isDeletedNamespace(opened.namespace())) {
      throw RpcException.namespaceDeleted();
    }
    if (opened.namespace() != target.namespace() || !opened.inode().equals(target.base())) {
      throw new RpcException(ErrorCode.CAPABILITY_REFUSED, "the handle is for another file");
    }
    return new FileTarget(
        target.namespace(),
        target.base(),
        List.of(),
        target.follow(),
        accessOf(opened, location.replica().openFiles()));
  }

  /// Returns the access that a handle confers. An expired handle confers none unless the file has
  /// an open-file lease.
  private static OpenProof accessOf(ReadHandles.VerifiedHandle opened, OpenFileTable openFiles) {
    if (!opened.unexpired() && !openFiles.isLeased(opened.namespace(), opened.inode())) {
      return OpenProof.NONE;
    }
    if (opened.writable()) {
      return opened.unexpired() ? OpenProof.RECENT_FOR_WRITE : OpenProof.LEASED_FOR_WRITE;
    }
    return opened.unexpired() ? OpenProof.RECENT : OpenProof.LEASED;
  }
}
