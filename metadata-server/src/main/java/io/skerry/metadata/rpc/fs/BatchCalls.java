package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.batch.CommandSequence;
import io.skerry.metadata.command.batch.RejectedStep;
import io.skerry.metadata.command.delegation.AcknowledgedTimes;
import io.skerry.metadata.command.delegation.DelegatedCommand;
import io.skerry.metadata.command.fs.CreateEntry;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.MakeNode;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.fs.OverwriteFile;
import io.skerry.metadata.command.fs.SetExactAttributes;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.ApplyBatchReply;
import io.skerry.proto.rpc.ApplyBatchRequest;
import io.skerry.proto.rpc.BatchEntry;
import io.skerry.proto.rpc.BatchResult;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Implements `ApplyBatch` as one [CommandSequence].
final class BatchCalls {
  private final Mutations mutations;
  private final FileCalls files;
  private final ContentCalls content;
  private final AttributeMapper attributes;

  BatchCalls(HandlerDependencies shared, ContentCalls content) {
    this.mutations = shared.mutations();
    this.files = new FileCalls(shared);
    this.content = content;
    this.attributes = new AttributeMapper(shared.resolver());
  }

  /// What the entries of a request share.
  private record Scope(
      RequestId id, FileRef root, FileCalls.ResolvedFile resolved, long nowNanos) {}

  void apply(ApplyBatchRequest request, Responses.PendingCall<ApplyBatchReply> call) {
    FileCalls.requireStepCount(request.getEntriesCount());
    FileRef root =
        FileRef.newBuilder().setNamespace(request.getEntries(0).getFile().getNamespace()).build();
    Scope scope = new Scope(request.getId(), root, files.resolve(root), mutations.nowNanos());
    List<ClientCommand> steps = new ArrayList<>();
    for (BatchEntry entry : request.getEntriesList()) {
      try {
        steps.add(delegated(scope, entry));
      } catch (RpcException e) {
        if (e.code().retryable() || e.code() == ErrorCode.UNAVAILABLE) {
          throw e;
        }
        steps.add(new RejectedStep(e.code(), String.valueOf(e.getMessage())));
      }
    }
    int namespace = scope.resolved().target().namespace();
    files.submit(
        scope.resolved(),
        request.getId(),
        new CommandSequence(namespace, steps),
        call,
        (applied, view) -> reply(scope, applied, view));
  }

  private ClientCommand delegated(Scope scope, BatchEntry entry) {
    ClientCommand command =
        WriteDelegationCalls.delegated(
            scope.id(), scope.resolved(), entry.getInode(), step(scope, entry));
    if (!entry.hasCtimeNanos()) {
      return command;
    }
    if (!(command instanceof DelegatedCommand it)) {
      throw RpcException.invalid("choosing a change time requires a write delegation");
    }
    var times = new AcknowledgedTimes(entry.getCtimeNanos(), entry.getDirectoryTimeNanos());
    return new DelegatedCommand(
        it.delegation(), it.inode(), it.command(), Optional.of(times.near(scope.nowNanos())));
  }

  private ClientCommand step(Scope scope, BatchEntry entry) {
    Caller caller = scope.resolved().caller();
    FileTarget target = files.resolveSecond(entry.getFile(), scope.root(), scope.resolved());
    if (target.follow()) {
      throw RpcException.invalid("a batch entry cannot follow a symbolic link");
    }
    ExactAttributes exact = attributes.exact(entry.getAttributes());
    if (entry.getKindCase() == BatchEntry.KindCase.KIND_NOT_SET) {
      if (exact.inherit()) {
        throw RpcException.invalid("only a new entry can inherit permissions");
      }
      return new SetExactAttributes(scope.nowNanos(), caller, target, exact);
    }
    if (entry.getOverwrite()) {
      if (!entry.hasData()) {
        throw RpcException.invalid("an entry that overwrites a file needs data");
      }
      var data = content.initialData(scope.id(), entry.getData(), scope.resolved().location());
      return new OverwriteFile(scope.nowNanos(), caller, target, data, exact);
    }
    // An expected inode refers to the replaced entry, which is removed before the creation.
    FileTarget vacant =
        entry.getReplace()
            ? target.expecting(Optional.empty(), target.expectedDirectory())
            : target;
    ClientCommand create =
        new CreateEntry(
            scope.nowNanos(),
            caller,
            creation(scope, entry, vacant),
            entry.getReplace() ? Optional.of(target) : Optional.empty(),
            entry.hasExisting() ? Optional.empty() : Optional.of(exact));
    return entry.getReplace() ? files.fenceIfConditional(scope.resolved(), target, create) : create;
  }

  private NamespaceCommand creation(Scope scope, BatchEntry entry, FileTarget target) {
    long now = scope.nowNanos();
    FileCalls.ResolvedFile resolved = scope.resolved();
    Caller caller = resolved.caller();
    Mode mode = Mode.of(entry.getAttributes().getMode());
    return switch (entry.getKindCase()) {
      case DATA ->
          new CreateFile(
              now,
              caller,
              target,
              mode,
              content.initialData(scope.id(), entry.getData(), resolved.location()));
      case DIRECTORY -> new MakeDirectory(now, caller, target, mode);
      case TARGET ->
          new MakeSymbolicLink(now, caller, target, RequestMapper.linkTarget(entry.getTarget()));
      case SPECIAL ->
          new MakeNode(
              now,
              caller,
              target,
              RequestMapper.specialFileType(entry.getSpecial()),
              mode,
              entry.getDevice());
      case EXISTING ->
          new MakeLink(
              now,
              caller,
              files.resolveSecond(entry.getExisting(), scope.root(), resolved),
              target);
      case KIND_NOT_SET -> throw new IllegalArgumentException("the entry creates nothing");
    };
  }

  private ApplyBatchReply reply(Scope scope, GroupCalls.Applied applied, View view) {
    ApplyBatchReply.Builder reply = ApplyBatchReply.newBuilder().setIndex(applied.index());
    for (Outcome outcome : CommandSequence.stepOutcomes(applied.outcome())) {
      BatchResult.Builder result = BatchResult.newBuilder();
      switch (outcome) {
        case Outcome.Done done -> {
          var step = new GroupCalls.Applied(done, applied.index());
          result.setAttributes(
              files
                  .stat(scope.resolved().location(), scope.resolved().caller(), step, view)
                  .getAttributes());
        }
        case Outcome.Rejected(ErrorCode code, String message) ->
            result.setError(ErrorDetail.newBuilder().setCode(code.number()).setMessage(message));
      }
      reply.addResults(result);
    }
    return reply.build();
  }
}
