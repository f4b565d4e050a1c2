package io.skerry.metadata.rpc.fs;

import io.grpc.stub.StreamObserver;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.fs.RestoreTrash;
import io.skerry.metadata.query.ListTrash;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.proto.rpc.EmptyTrashReply;
import io.skerry.proto.rpc.EmptyTrashRequest;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListTrashReply;
import io.skerry.proto.rpc.ListTrashRequest;
import io.skerry.proto.rpc.RestoreTrashRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.TrashEntry;
import io.skerry.proto.rpc.TrashServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;

/// gRPC handlers that list, restore and empty the trash.
public final class TrashHandlers extends TrashServiceGrpc.TrashServiceImplBase {
  private final RequestResolver access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final FileCalls files;

  /// @param capabilities verifies the handles of open files
  public TrashHandlers(
      RequestResolver access, GroupCalls calls, Mutations mutations, CapabilityIssuer grants) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.files = new FileCalls(access, mutations, grants.readHandles());
  }

  @Override
  public void listTrash(ListTrashRequest request, StreamObserver<ListTrashReply> observer) {
    Responses.send(observer, "ListTrash", () -> list(request));
  }

  private ListTrashReply list(ListTrashRequest request) {
    BlockingPolicy.here();
    FileCalls.Ask ask = files.resolve(root(request.getNamespace()));
    StringBuilder path = new StringBuilder();
    request.getNamesList().forEach(name -> path.append('/').append(RequestMapper.name(name)));
    long before = request.getBefore() <= 0 ? Long.MAX_VALUE : request.getBefore();
    int limit = request.getLimit() <= 0 ? ListTrash.MAX_LIMIT : request.getLimit();
    ListTrash query =
        new ListTrash(ask.caller(), ask.place().namespace().id(), path.toString(), before, limit);
    ListTrash.Page page = calls.walk(ask.place().replica(), query::answer);
    ListTrashReply.Builder reply = ListTrashReply.newBuilder().setNext(page.next());
    page.found().forEach(found -> reply.addEntries(entry(found)));
    return reply.build();
  }

  private static FileRef root(String namespace) {
    return FileRef.newBuilder().setNamespace(namespace).build();
  }

  private TrashEntry entry(ListTrash.Found found) {
    return TrashEntry.newBuilder()
        .setNumber(found.row().number())
        .setPath(found.path())
        .setAttributes(Replies.attributes(found.inode(), access.rows()))
        .setParent(found.row().parent().value())
        .setInPlace(found.inPlace())
        .setRemovedBy(access.rows().userName(found.row().uid()))
        .setRemovedNanos(found.row().removedNanos())
        .build();
  }

  @Override
  public void restoreTrash(RestoreTrashRequest request, StreamObserver<StatReply> observer) {
    files.changed(
        observer,
        "RestoreTrash",
        new FileCalls.Asked(request.getId(), request.getTarget()),
        ask -> {
          if (!request.getNamespace().equals(request.getTarget().getNamespace())) {
            throw new RpcException(ErrorCode.CROSS_NAMESPACE, ErrorCode.CROSS_NAMESPACE.text());
          }
          Optional<FileTarget> target =
              Optional.of(ask.target()).filter(named -> !named.names().isEmpty());
          return new RestoreTrash(
              mutations.nowNanos(),
              ask.caller(),
              ask.place().namespace().id(),
              request.getNumber(),
              target);
        });
  }

  @Override
  public void emptyTrash(EmptyTrashRequest request, StreamObserver<EmptyTrashReply> observer) {
    Responses.begin(
        observer,
        "EmptyTrash",
        call -> {
          FileCalls.Ask ask = files.resolve(root(request.getNamespace()));
          int namespace = ask.place().namespace().id();
          List<Long> numbers = request.getNumbersList();
          EmptyTrash command =
              new EmptyTrash(mutations.nowNanos(), ask.caller(), namespace, numbers);
          files.submit(
              ask,
              new FileCalls.Wanted(request.getId(), command),
              call,
              (applied, view) ->
                  EmptyTrashReply.newBuilder().setEmptied((int) applied.id()).build());
        });
  }
}
