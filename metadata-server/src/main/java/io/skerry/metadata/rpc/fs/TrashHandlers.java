package io.skerry.metadata.rpc.fs;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.fs.RestoreTrash;
import io.skerry.metadata.query.ListTrash;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.proto.rpc.EmptyTrashReply;
import io.skerry.proto.rpc.EmptyTrashRequest;
import io.skerry.proto.rpc.ListTrashReply;
import io.skerry.proto.rpc.ListTrashRequest;
import io.skerry.proto.rpc.RestoreTrashEntriesRequest;
import io.skerry.proto.rpc.RestoreTrashRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StepsReply;
import io.skerry.proto.rpc.TrashEntry;
import io.skerry.proto.rpc.TrashServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;

/// gRPC handlers that list, restore and empty the trash.
public final class TrashHandlers implements BindableService {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final FileCalls files;

  public TrashHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.files = new FileCalls(shared);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(TrashServiceGrpc.getServiceDescriptor())
        .unary(TrashServiceGrpc.getListTrashMethod(), this::list)
        .async(TrashServiceGrpc.getRestoreTrashMethod(), this::restoreTrash)
        .async(TrashServiceGrpc.getRestoreTrashEntriesMethod(), this::restoreEntries)
        .async(TrashServiceGrpc.getEmptyTrashMethod(), this::emptyTrash)
        .build();
  }

  private ListTrashReply list(ListTrashRequest request) {
    BlockingPolicy.requireBlockingThread();
    FileCalls.ResolvedFile resolved = files.resolveRoot(request.getNamespace());
    StringBuilder path = new StringBuilder();
    request.getNamesList().forEach(name -> path.append('/').append(RequestMapper.name(name)));
    long before = request.getBefore() <= 0 ? Long.MAX_VALUE : request.getBefore();
    int limit = request.getLimit() <= 0 ? ListTrash.MAX_LIMIT : request.getLimit();
    ListTrash query =
        new ListTrash(
            resolved.caller(),
            resolved.location().namespace().id(),
            path.toString(),
            before,
            limit);
    return calls.scan(
        resolved.location().replica(),
        view -> {
          ListTrash.Page page = query.execute(view);
          var viewer = new Viewer(view.forHistory(), resolved.caller(), resolver.snapshot());
          ListTrashReply.Builder reply = ListTrashReply.newBuilder().setNext(page.next());
          page.entries().forEach(found -> reply.addEntries(entry(found, viewer)));
          return reply.build();
        });
  }

  private TrashEntry entry(ListTrash.Entry found, Viewer viewer) {
    return TrashEntry.newBuilder()
        .setNumber(found.row().number())
        .setPath(found.path())
        .setAttributes(viewer.attributes(found.inode()))
        .setParent(found.row().parent().value())
        .setParentExists(found.inPlace())
        .setRemovedBy(resolver.snapshot().accounts().userName(found.row().uid()))
        .setRemovedNanos(found.row().removedNanos())
        .build();
  }

  private void restoreTrash(RestoreTrashRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getTarget());
    if (!request.getNamespace().equals(request.getTarget().getNamespace())) {
      throw new RpcException(ErrorCode.CROSS_NAMESPACE, "");
    }
    Optional<FileTarget> target =
        Optional.of(resolved.target()).filter(destination -> !destination.names().isEmpty());
    ClientCommand command =
        new RestoreTrash(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.location().namespace().id(),
            request.getNumber(),
            target);
    files.submitForStat(resolved, request.getId(), command, call);
  }

  private void restoreEntries(
      RestoreTrashEntriesRequest request, Responses.PendingCall<StepsReply> call) {
    FileCalls.requireStepCount(request.getNumbersCount());
    FileCalls.ResolvedFile resolved = files.resolveRoot(request.getNamespace());
    int namespace = resolved.target().namespace();
    long now = mutations.nowNanos();
    List<ClientCommand> steps =
        request.getNumbersList().stream()
            .<ClientCommand>map(
                it -> new RestoreTrash(now, resolved.caller(), namespace, it, Optional.empty()))
            .toList();
    files.submitSteps(resolved, request.getId(), steps, call);
  }

  private void emptyTrash(EmptyTrashRequest request, Responses.PendingCall<EmptyTrashReply> call) {
    FileCalls.ResolvedFile resolved = files.resolveRoot(request.getNamespace());
    int namespace = resolved.location().namespace().id();
    List<Long> numbers = request.getNumbersList();
    EmptyTrash command =
        new EmptyTrash(mutations.nowNanos(), resolved.caller(), namespace, numbers);
    files.submit(
        resolved,
        request.getId(),
        command,
        call,
        (applied, view) -> EmptyTrashReply.newBuilder().setDeleted((int) applied.id()).build());
  }
}
