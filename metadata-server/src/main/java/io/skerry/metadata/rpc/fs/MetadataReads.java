package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.query.FindLinked;
import io.skerry.metadata.query.FindNames;
import io.skerry.metadata.query.FindQuota;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.query.SumTree;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.EventLoopStat;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.DelegationInfo;
import io.skerry.proto.rpc.FileType;
import io.skerry.proto.rpc.FindLinkedReply;
import io.skerry.proto.rpc.FindLinkedRequest;
import io.skerry.proto.rpc.FindNamesReply;
import io.skerry.proto.rpc.FindNamesRequest;
import io.skerry.proto.rpc.FindQuotaReply;
import io.skerry.proto.rpc.FindQuotaRequest;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.SiblingDigests;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.rpc.SummarizeTreeReply;
import io.skerry.proto.rpc.SummarizeTreeRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.transport.net.HeapBudget;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Implements the read-only namespace calls: stat, list, tree summary, search and quota lookup.
final class MetadataReads {
  private static final int DEFAULT_PAGE_ENTRIES = 1_024;
  private static final int MAX_SUMMED_ENTRIES = 10_000;
  private static final int MAX_SEARCHED_ENTRIES = 20_000;

  /// The listing cache gets 1/16 of the heap: about 90,000 entries with 512 MiB.
  private static final int CACHE_HEAP_DIVISOR = 16;

  private final RequestResolver resolver;
  private final FileCalls files;
  private final GroupCalls calls;
  private final DelegatedReads reads;
  private final ListingCache pages = new ListingCache(HeapBudget.bytes() / CACHE_HEAP_DIVISOR);

  MetadataReads(RequestResolver resolver, FileCalls files, GroupCalls calls) {
    this.resolver = resolver;
    this.files = files;
    this.calls = calls;
    this.reads = new DelegatedReads(calls);
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(NamespaceServiceGrpc.getStatMethod(), this::stat)
        .unary(NamespaceServiceGrpc.getListMethod(), this::list)
        .unary(NamespaceServiceGrpc.getSummarizeTreeMethod(), this::sum)
        .unary(NamespaceServiceGrpc.getFindNamesMethod(), this::find)
        .unary(NamespaceServiceGrpc.getFindQuotaMethod(), this::quota)
        .unary(NamespaceServiceGrpc.getFindLinkedMethod(), this::linked);
  }

  private StatReply stat(StatRequest request) {
    Optional<Duration> staleness =
        RequestMapper.staleness(request.hasStalenessMillis(), request.getStalenessMillis());
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile(), staleness);
    int permissions = request.getRequiredPermissions() & Permissions.ALL;
    if ((permissions & Permissions.WRITE) != 0) {
      resolved.location().requireRoleOrShare(resolved.caller(), NamespaceRole.WRITER);
    }
    Lookup query = new Lookup(resolved.caller(), resolved.target(), permissions);
    long lease = request.getDelegationLease();
    DelegatedReads.ReadContext context = DelegatedReads.ReadContext.of(resolved, lease, staleness);
    StatReply reply =
        reads.read(
            context,
            (rows, index) -> {
              StatReply result =
                  lease == 0 ? statExisting(query, rows, index) : statOrAbsent(query, rows, index);
              if (result.getAbsent() && request.getIncludeSiblings()) {
                // siblings need a scan; restart before any delegation is granted
                EventLoopStat.requireOffEventLoop();
              }
              return result;
            },
            new StatAttacher(request.getAcceptDentryDelegation()));
    if (reply.getAbsent() && request.getIncludeSiblings() && staleness.isEmpty()) {
      Optional<SiblingDigests> siblings = reads.siblings(context, query);
      if (siblings.isPresent()) {
        return reply.toBuilder().setSiblings(siblings.get()).build();
      }
    }
    if (reply.getAbsent() && !reply.hasDelegation()) {
      throw RpcException.notFound("");
    }
    return reply;
  }

  /// @param dentryRequested whether the client accepts a dentry delegation
  private record StatAttacher(boolean dentryRequested)
      implements DelegatedReads.DelegationAttacher<StatReply> {
    @Override
    public StatReply withDelegation(StatReply reply, DelegationInfo granted) {
      return reply.toBuilder().setDelegation(granted).build();
    }

    @Override
    public Optional<InodeId> directory(StatReply reply) {
      return dentryRequested && reply.getAttributes().getType() == FileType.DIRECTORY
          ? Optional.of(new InodeId(reply.getAttributes().getInode()))
          : Optional.empty();
    }

    @Override
    public StatReply withDentryDelegation(StatReply reply, DelegationInfo granted) {
      return reply.toBuilder().setDentryDelegation(granted).build();
    }
  }

  private StatReply statExisting(Lookup query, StateReader rows, long index)
      throws RejectedException {
    return Replies.stat(
        new Viewer(rows, query.caller(), resolver.snapshot()), query.execute(rows), index);
  }

  /// Reports a missing file as a result instead of an error, so that the client can cache it.
  private StatReply statOrAbsent(Lookup query, StateReader rows, long index)
      throws RejectedException {
    try {
      return statExisting(query, rows, index);
    } catch (RejectedException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return StatReply.newBuilder().setAbsent(true).setIndex(index).build();
    }
  }

  private SummarizeTreeReply sum(SummarizeTreeRequest request) {
    BlockingPolicy.requireBlockingThread();
    FileCalls.ResolvedFile resolved = files.resolve(request.getTree());
    List<Name> resumePath = request.getCursorList().stream().map(RequestMapper::name).toList();
    SumTree query =
        new SumTree(resolved.caller(), resolved.target(), resumePath, MAX_SUMMED_ENTRIES);
    SumTree.Sum sum = calls.scan(resolved.location().replica(), query::execute);
    SummarizeTreeReply.Builder reply = SummarizeTreeReply.newBuilder();
    for (SumTree.HardLink link : sum.hardLinks()) {
      reply.addHardLinks(
          SummarizeTreeReply.HardLink.newBuilder()
              .setInode(link.inode())
              .setBytes(link.bytes())
              .setBlocks(link.blocks()));
    }
    return reply
        .setBlocks(sum.blocks())
        .setFiles(sum.files())
        .setDirectories(sum.directories())
        .setBytes(sum.bytes())
        .setUnreadableDirectories(sum.inaccessible())
        .addAllCursor(sum.cursor().stream().map(Name::value).toList())
        .build();
  }

  private FindNamesReply find(FindNamesRequest request) {
    BlockingPolicy.requireBlockingThread();
    FileCalls.ResolvedFile resolved = files.resolve(request.getTree());
    List<Name> cursor = request.getCursorList().stream().map(RequestMapper::name).toList();
    FindNames query =
        new FindNames(
            resolved.caller(), resolved.target(), request.getText(), cursor, MAX_SEARCHED_ENTRIES);
    return calls.scan(
        resolved.location().replica(),
        view ->
            matches(query.execute(view), new Viewer(view, resolved.caller(), resolver.snapshot())));
  }

  private static FindNamesReply matches(FindNames.Page page, Viewer viewer) {
    FindNamesReply.Builder reply = FindNamesReply.newBuilder();
    for (FindNames.Match match : page.matches()) {
      reply
          .addMatchesBuilder()
          .setName(match.path().stream().map(Name::value).collect(Collectors.joining("/")))
          .setAttributes(viewer.attributes(match.inode()));
    }
    return reply
        .setUnreadableDirectories(page.inaccessible())
        .addAllCursor(page.cursor().stream().map(Name::value).toList())
        .build();
  }

  private FindLinkedReply linked(FindLinkedRequest request) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    FindLinked query =
        new FindLinked(resolved.caller(), resolved.target(), request.getInodesList());
    return FindLinkedReply.newBuilder()
        .addAllInodes(calls.read(resolved.location().replica(), query::execute))
        .build();
  }

  FindQuotaReply quota(FindQuotaRequest request) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    FindQuota query = new FindQuota(resolved.caller(), resolved.target());
    FindQuotaReply.Builder reply = FindQuotaReply.newBuilder();
    calls
        .read(resolved.location().replica(), query::execute)
        .ifPresent(found ->
            reply
                .setDirectory(found.row().directory().value())
                .setName(found.name())
                .setScanning(found.scanning())
                .setBytes(found.row().bytes())
                .setInodes(found.row().inodes())
                .setMaxBytes(found.row().limits().bytes())
                .setMaxInodes(found.row().limits().inodes()));
    return reply.build();
  }

  private ListReply list(ListRequest request) {
    Optional<Duration> staleness =
        RequestMapper.staleness(request.hasStalenessMillis(), request.getStalenessMillis());
    FileCalls.ResolvedFile resolved = files.resolve(request.getDirectory(), staleness);
    Optional<Name> after =
        request.getAfter().isEmpty()
            ? Optional.empty()
            : Optional.of(RequestMapper.name(request.getAfter()));
    int requestedLimit = request.getLimit();
    int limit =
        requestedLimit <= 0
            ? DEFAULT_PAGE_ENTRIES
            : Math.min(requestedLimit, ListDirectory.MAX_LIMIT);
    boolean namesOnly = request.getNamesOnly();
    ListDirectory query =
        new ListDirectory(resolved.caller(), resolved.target(), after, limit, namesOnly);
    if (request.getIncludeLocations()) {
      if (namesOnly || staleness.isPresent()) {
        throw RpcException.invalid("a listing with locations cannot be stale or names-only");
      }
      BlockingPolicy.requireBlockingThread();
      return calls.read(
          resolved.location().replica(),
          view -> new LocatedPage(view, resolver.snapshot()).build(query));
    }
    DelegatedReads.ReadContext context =
        DelegatedReads.ReadContext.of(resolved, request.getDelegationLease(), staleness);
    DelegatedReads.Query<ListReply> pageQuery =
        (rows, index) -> pages.list(query, rows, index, resolver.snapshot());
    if (!request.getAcceptEntryDelegation() || !context.wantsDelegation() || namesOnly) {
      return reads.read(
          context, pageQuery, (page, granted) -> page.toBuilder().setDelegation(granted).build());
    }
    return request.getSpeculative()
        ? prefetch(resolved, context, query, pageQuery).orElse(ListReply.getDefaultInstance())
        : reads.listEntries(context, query, pageQuery);
  }

  private Optional<ListReply> prefetch(
      FileCalls.ResolvedFile directory,
      DelegatedReads.ReadContext context,
      ListDirectory listing,
      DelegatedReads.Query<ListReply> query) {
    try {
      return reads.tryListEntries(context, listing, query);
    } catch (RpcException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      // The audit log gets a denial only if the lookups would be denied too.
      Lookup search = new Lookup(directory.caller(), directory.target(), Permissions.EXECUTE);
      var _ = calls.tryRead(context.replica(), search::execute);
      return Optional.empty();
    }
  }
}
