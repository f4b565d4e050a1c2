package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.query.FindQuota;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.query.SumTree;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.EventLoopStat;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.Delegated;
import io.skerry.proto.rpc.FileType;
import io.skerry.proto.rpc.FindQuotaReply;
import io.skerry.proto.rpc.FindQuotaRequest;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.Siblings;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.rpc.SumTreeReply;
import io.skerry.proto.rpc.SumTreeRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.transport.net.HeapBudget;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Implements the read-only namespace calls: stat, list, tree summary and quota lookup.
final class NameReads {
  private static final int ENTRIES_DEFAULT = 1_024;
  private static final int ENTRIES_SUMMED = 10_000;

  /// The listing cache gets 1/16 of the heap: about 90,000 entries with 512 MiB.
  private static final int HEAP_PER_PAGES = 16;

  private final RequestResolver access;
  private final FileCalls files;
  private final GroupCalls calls;
  private final DelegatedReads reads;
  private final ListingCache pages = new ListingCache(HeapBudget.bytes() / HEAP_PER_PAGES);

  NameReads(RequestResolver access, FileCalls files, GroupCalls calls) {
    this.access = access;
    this.files = files;
    this.calls = calls;
    this.reads = new DelegatedReads(calls);
  }

  StatReply stat(StatRequest request) {
    Optional<Duration> staleness =
        RequestMapper.staleness(request.hasStalenessMillis(), request.getStalenessMillis());
    FileCalls.Ask ask = files.resolve(request.getFile(), staleness);
    int rights = request.getRights() & Permissions.ALL;
    if ((rights & Permissions.WRITE) != 0) {
      ask.place().require(ask.caller(), NamespaceRole.WRITER);
    }
    Lookup query = new Lookup(ask.caller(), ask.target(), rights);
    long lease = request.getDelegationLease();
    DelegatedReads.Asked asked = DelegatedReads.Asked.of(ask, lease, staleness);
    StatReply reply =
        reads.read(
            asked,
            (rows, index) -> {
              StatReply seen = lease == 0 ? found(query, rows, index) : look(query, rows, index);
              if (seen.getAbsent() && request.getSiblings()) {
                // siblings need a scan; restart before any delegation is granted
                EventLoopStat.notHere(); 
              }
              return seen;
            },
            new Places(request.getPlace()));
    if (reply.getAbsent() && request.getSiblings() && staleness.isEmpty()) {
      Optional<Siblings> siblings = reads.siblings(asked, query);
      if (siblings.isPresent()) {
        return reply.toBuilder().setSiblings(siblings.get()).build();
      }
    }
    if (reply.getAbsent() && !reply.hasDelegated()) {
      throw new RpcException(ErrorCode.NOT_FOUND, ErrorCode.NOT_FOUND.text());
    }
    return reply;
  }

  /// @param dentryRequested whether the client accepts a dentry delegation
  private record Places(boolean wanted) implements DelegatedReads.Keeping<StatReply> {
    @Override
    public StatReply whole(StatReply reply, Delegated granted) {
      return reply.toBuilder().setDelegated(granted).build();
    }

    @Override
    public Optional<InodeId> directory(StatReply reply) {
      return wanted && reply.getAttributes().getType() == FileType.DIRECTORY
          ? Optional.of(new InodeId(reply.getAttributes().getInode()))
          : Optional.empty();
    }

    @Override
    public StatReply place(StatReply reply, Delegated granted) {
      return reply.toBuilder().setPlace(granted).build();
    }
  }

  private StatReply found(Lookup query, StateReader rows, long index) throws RejectedException {
    return Replies.stat(query.answer(rows), access.rows(), index);
  }

  /// Reports a missing file as a result instead of an error, so that the client can cache it.
  private StatReply look(Lookup query, StateReader rows, long index) throws RejectedException {
    try {
      return found(query, rows, index);
    } catch (RejectedException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return StatReply.newBuilder().setAbsent(true).setIndex(index).build();
    }
  }

  SumTreeReply sum(SumTreeRequest request) {
    BlockingPolicy.here();
    FileCalls.Ask ask = files.resolve(request.getTree());
    List<Name> counted = request.getCountedList().stream().map(RequestMapper::name).toList();
    SumTree query = new SumTree(ask.caller(), ask.target(), counted, ENTRIES_SUMMED);
    SumTree.Sum sum = calls.walk(ask.place().replica(), query::answer);
    return SumTreeReply.newBuilder()
        .setFiles(sum.files())
        .setDirectories(sum.directories())
        .setBytes(sum.bytes())
        .setClosed(sum.closed())
        .addAllCounted(sum.counted().stream().map(Name::value).toList())
        .build();
  }

  FindQuotaReply quota(FindQuotaRequest request) {
    FileCalls.Ask ask = files.resolve(request.getFile());
    FindQuota query = new FindQuota(ask.caller(), ask.target());
    FindQuotaReply.Builder reply = FindQuotaReply.newBuilder();
    calls
        .read(ask.place().replica(), query::answer)
        .ifPresent(
            found ->
                reply
                    .setDirectory(found.row().directory().value())
                    .setName(found.name())
                    .setCounting(found.counting())
                    .setBytes(found.row().bytes())
                    .setInodes(found.row().inodes())
                    .setBytesMax(found.row().limits().bytes())
                    .setInodesMax(found.row().limits().inodes()));
    return reply.build();
  }

  ListReply list(ListRequest request) {
    Optional<Duration> staleness =
        RequestMapper.staleness(request.hasStalenessMillis(), request.getStalenessMillis());
    FileCalls.Ask ask = files.resolve(request.getDirectory(), staleness);
    Optional<Name> after =
        request.getAfter().isEmpty()
            ? Optional.empty()
            : Optional.of(RequestMapper.name(request.getAfter()));
    int asked = request.getLimit();
    int limit = asked <= 0 ? ENTRIES_DEFAULT : Math.min(asked, ListDirectory.MAX_LIMIT);
    boolean namesOnly = request.getNamesOnly();
    ListDirectory query = new ListDirectory(ask.caller(), ask.target(), after, limit, namesOnly);
    if (request.getLocated()) {
      if (namesOnly || staleness.isPresent()) {
        throw RequestMapper.invalid("a listing with locations cannot be stale or names-only");
      }
      BlockingPolicy.here();
      return calls.read(
          ask.place().replica(), view -> new LocatedPage(view, access.rows()).answer(query));
    }
    DelegatedReads.Asked who =
        DelegatedReads.Asked.of(ask, request.getDelegationLease(), staleness);
    DelegatedReads.Query<ListReply> response =
        (rows, index) -> pages.answer(query, rows, index, access.rows());
    return request.getApart() && who.keeps() && !namesOnly
        ? reads.entries(who, query, response)
        : reads.read(
            who, response, (page, granted) -> page.toBuilder().setDelegated(granted).build());
  }
}
