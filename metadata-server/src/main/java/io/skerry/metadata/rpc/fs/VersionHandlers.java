package io.skerry.metadata.rpc.fs;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.fs.PurgeVersions;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.query.ListVersionedNames;
import io.skerry.metadata.query.ListVersions;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.proto.rpc.ListVersionedNamesReply;
import io.skerry.proto.rpc.ListVersionedNamesRequest;
import io.skerry.proto.rpc.ListVersionsReply;
import io.skerry.proto.rpc.ListVersionsRequest;
import io.skerry.proto.rpc.PurgeVersionsReply;
import io.skerry.proto.rpc.PurgeVersionsRequest;
import io.skerry.proto.rpc.VersionEntry;
import io.skerry.proto.rpc.VersionServiceGrpc;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// gRPC handlers that list and purge file versions, and list and undo changes.
public final class VersionHandlers implements BindableService {
  /// The names and versions examined for one page.
  private static final int PAGE_BUDGET = 2_000;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final FileCalls files;
  private final ActivityHandlers activity;

  public VersionHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.files = new FileCalls(shared);
    this.activity = new ActivityHandlers(shared);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(VersionServiceGrpc.getServiceDescriptor())
        .unary(VersionServiceGrpc.getListVersionsMethod(), this::list)
        .unary(VersionServiceGrpc.getListVersionedNamesMethod(), this::listNames)
        .async(VersionServiceGrpc.getPurgeVersionsMethod(), this::purge)
        .include(activity::bindTo)
        .build();
  }

  private ListVersionsReply list(ListVersionsRequest request) {
    BlockingPolicy.requireBlockingThread();
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ListVersions query = new ListVersions(resolved.caller(), resolved.target());
    return calls.scan(
        resolved.location().replica(),
        view ->
            reply(
                query.execute(view),
                new Viewer(view.forHistory(), resolved.caller(), resolver.snapshot())));
  }

  private ListVersionsReply reply(List<ListVersions.Entry> versions, Viewer viewer) {
    ListVersionsReply.Builder reply = ListVersionsReply.newBuilder();
    for (ListVersions.Entry found : versions) {
      Inode file = found.file();
      LastWrite write = LastWrite.of(file);
      reply.addEntries(
          VersionEntry.newBuilder()
              .setGeneration(found.generation())
              .setAttributes(viewer.attributes(file))
              .setAuthor(resolver.snapshot().accounts().userName(write.uid()))
              .setWrittenNanos(write.nanos())
              .setPermissionsChanged(
                  !file.ownership().equals(found.latest().ownership())
                      || file.extras().acl() != found.latest().extras().acl()));
    }
    return reply.build();
  }

  private ListVersionedNamesReply listNames(ListVersionedNamesRequest request) {
    BlockingPolicy.requireBlockingThread();
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    Optional<Name> after =
        Optional.of(request.getAfter()).filter(it -> !it.isEmpty()).map(RequestMapper::name);
    var query = new ListVersionedNames(resolved.caller(), resolved.target(), after, PAGE_BUDGET);
    ListVersionedNames.Page page = calls.scan(resolved.location().replica(), query::execute);
    ListVersionedNamesReply.Builder reply = ListVersionedNamesReply.newBuilder();
    for (ListVersionedNames.Entry entry : page.entries()) {
      reply
          .addEntriesBuilder()
          .setName(entry.name().value())
          .setDirectory(entry.directory())
          .setDeleted(entry.deleted())
          .setChangedNanos(entry.changedNanos());
    }
    return reply.setNext(page.next().map(Name::value).orElse("")).build();
  }

  private void purge(PurgeVersionsRequest request, Responses.PendingCall<PurgeVersionsReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    files.submit(
        resolved,
        request.getId(),
        new PurgeVersions(resolved.caller(), resolved.target()),
        call,
        (applied, _) -> PurgeVersionsReply.newBuilder().setDeleted((int) applied.id()).build());
  }
}
