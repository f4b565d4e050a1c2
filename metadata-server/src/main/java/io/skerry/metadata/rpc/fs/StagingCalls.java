package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.staging.CheckpointStagedFile;
import io.skerry.metadata.command.staging.DiscardStagedFile;
import io.skerry.metadata.command.staging.ExtendStagedFile;
import io.skerry.metadata.command.staging.PublishStagedFile;
import io.skerry.metadata.command.staging.ReplaceWithStagedFile;
import io.skerry.metadata.command.staging.StageFile;
import io.skerry.metadata.command.staging.StagedTarget;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.DiscardStagedFileRequest;
import io.skerry.proto.rpc.ExtendStagedFileReply;
import io.skerry.proto.rpc.ExtendStagedFileRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.PublishStagedFileRequest;
import io.skerry.proto.rpc.ReplaceWithStagedFileRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.StageFileReply;
import io.skerry.proto.rpc.StageFileRequest;
import io.skerry.proto.rpc.StagedFileRef;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// Implements the calls on staged files.
final class StagingCalls {
  private final RequestResolver resolver;
  private final Mutations mutations;
  private final KeyRing keys;
  private final FileCalls files;
  private final ContentCalls content;
  private final Replies replies;

  StagingCalls(HandlerDependencies shared, ContentCalls content) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
    this.keys = shared.keys();
    this.files = new FileCalls(shared);
    this.content = content;
    this.replies = new Replies(keys, shared.capabilities());
  }

  void bindTo(ServiceBuilder service) {
    service
        .async(NamespaceServiceGrpc.getStageFileMethod(), this::stage)
        .async(NamespaceServiceGrpc.getExtendStagedFileMethod(), this::extend)
        .async(NamespaceServiceGrpc.getPublishStagedFileMethod(), this::publish)
        .async(NamespaceServiceGrpc.getReplaceWithStagedFileMethod(), this::replace)
        .async(NamespaceServiceGrpc.getDiscardStagedFileMethod(), this::discard);
  }

  private void stage(StageFileRequest request, Responses.PendingCall<StageFileReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new StageFile(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            request.getTag(),
            request.getResume(),
            keys.newFileKey(resolved.location().namespace()),
            content.allocationRequest(request.getId(), request.getChunks()));
    submitStage(resolved, request.getId(), command, call);
  }

  /// Submits a command that has the outcome of [StageFile].
  void submitStage(
      FileCalls.ResolvedFile resolved,
      RequestId id,
      ClientCommand command,
      Responses.PendingCall<StageFileReply> call) {
    files.submit(
        resolved,
        id,
        command,
        call,
        (applied, view) -> {
          List<Long> ids = applied.outcome().ids();
          var writer = new Replies.Writer(id.getSession(), resolver.snapshot());
          return StageFileReply.newBuilder()
              .setHandle(
                  replies.writeHandle(
                      view, resolved.location(), resolved.caller(), applied, writer))
              .setStaged(
                  StagedFileRef.newBuilder()
                      .setInode(ids.get(0))
                      .setDirectory(ids.get(3))
                      .setVersion(ids.get(4)))
              .build();
        });
  }

  private void extend(
      ExtendStagedFileRequest request, Responses.PendingCall<ExtendStagedFileReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    StagedTarget staged = target(request.getStaged(), resolved);
    ClientCommand command =
        request.hasSource()
            ? new ExtendStagedFile(
                mutations.nowNanos(),
                resolved.caller(),
                staged,
                new ExtendStagedFile.Source(
                    files.resolveSecond(request.getSource(), request.getFile(), resolved),
                    request.getSourceInode(),
                    request.getSourceVersion()),
                ranges(request))
            : new CheckpointStagedFile(
                mutations.nowNanos(), staged, RequestMapper.size(request.getCheckpoint()));
    files.submit(
        resolved,
        request.getId(),
        command,
        call,
        (applied, view) -> {
          List<Long> ids = applied.outcome().ids();
          StatReply file = files.stat(resolved.location(), resolved.caller(), applied, view);
          return ExtendStagedFileReply.newBuilder()
              .setFile(file.toBuilder().setCommittedVersion(ids.get(1)))
              .setEnd(ids.get(2))
              .setSourceInode(ids.get(3))
              .build();
        });
  }

  private static List<ExtendStagedFile.Range> ranges(ExtendStagedFileRequest request) {
    if (request.getRangesCount() > ExtendStagedFile.MAX_RANGES) {
      throw RpcException.invalid(
          "a request can have at most " + ExtendStagedFile.MAX_RANGES + " ranges");
    }
    return request.getRangesList().stream()
        .map(range ->
            new ExtendStagedFile.Range(
                RequestMapper.size(range.getPosition()),
                RequestMapper.size(range.getOffset()),
                RequestMapper.size(range.getLength())))
        .toList();
  }

  private void replace(
      ReplaceWithStagedFileRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new ReplaceWithStagedFile(
            mutations.nowNanos(),
            resolved.caller(),
            target(request.getStaged(), resolved),
            resolved.target(),
            RequestMapper.precondition(request.getExpected()),
            request.hasMtimeNanos()
                ? OptionalLong.of(request.getMtimeNanos())
                : OptionalLong.empty(),
            request.hasMode()
                ? OptionalInt.of(RequestMapper.mode(request.getMode()))
                : OptionalInt.empty(),
            request.hasAttributes()
                ? Optional.of(new AttributeMapper(resolver).exact(request.getAttributes()))
                : Optional.empty(),
            new AttributeMapper(resolver).restrictions(request.getRestrictions()),
            request.getEndLinks());
    files.submit(
        resolved,
        request.getId(),
        command,
        call,
        (applied, view) ->
            files.stat(resolved.location(), resolved.caller(), applied, view).toBuilder()
                .setCommittedVersion(applied.outcome().ids().get(1))
                .build());
  }

  private void publish(PublishStagedFileRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new PublishStagedFile(
            mutations.nowNanos(),
            resolved.caller(),
            target(request.getStaged(), resolved),
            resolved.target(),
            new AttributeMapper(resolver).exact(request.getAttributes()),
            request.getReplace());
    files.submitForStat(
        resolved,
        request.getId(),
        files.fenceIfConditional(resolved, resolved.target(), command),
        call);
  }

  private void discard(
      DiscardStagedFileRequest request, Responses.PendingCall<MutationReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new DiscardStagedFile(mutations.nowNanos(), target(request.getStaged(), resolved));
    files.submitForIndex(resolved, request.getId(), command, call);
  }

  private static StagedTarget target(StagedFileRef staged, FileCalls.ResolvedFile resolved) {
    FileTarget file = resolved.target();
    if (file.names().isEmpty()) {
      throw RpcException.invalid("a staged file must be identified by its future path");
    }
    return target(staged, resolved, file.names().getLast());
  }

  /// @param name the last component of the file's future path
  static StagedTarget target(StagedFileRef staged, FileCalls.ResolvedFile resolved, Name name) {
    return new StagedTarget(
        resolved.caller(),
        new StagedInode.Destination(
            resolved.target().namespace(),
            RequestMapper.inode(staged.getDirectory()),
            resolved.caller().uid(),
            name),
        RequestMapper.inode(staged.getInode()),
        staged.getVersion());
  }
}
