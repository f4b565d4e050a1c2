package io.skerry.client.internal;

import static io.skerry.client.internal.path.CheckedPaths.settable;

import com.google.protobuf.Message;
import io.skerry.client.FileLocks;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.cache.CacheableQuery;
import io.skerry.client.internal.cache.ClockCache;
import io.skerry.client.internal.cache.Delegations;
import io.skerry.client.internal.cache.Principal;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.namespace.DirectoryPage;
import io.skerry.client.internal.namespace.FileStatusMapper;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.read.ContentReader;
import io.skerry.client.internal.read.ReaderHandle;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.spi.CacheInvalidationListener;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.LeasedStatus;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import java.util.List;
import java.util.Optional;

/// Implements [CachedFiles]: metadata cache lookups and prefetching for front ends.
final class CachedFileCalls implements CachedFiles {
  private final DataContext data;
  private final FileLocks locks;
  private final Optional<Delegations> memory;
  private final Principal principal;
  private final MetadataCalls calls;

  CachedFileCalls(MetadataCalls calls, DataContext data, FileLocks locks) {
    this.calls = calls;
    this.data = data;
    this.locks = locks;
    this.memory = calls.cache();
    this.principal = calls.principal();
  }

  @Override
  public boolean far(String path) throws SkerryException {
    RemotePath parsed = settable(path);
    return memory.filter(kept -> kept.far(parsed.namespace(), principal)).isPresent();
  }

  @Override
  public Optional<Remembered> stat(String path) throws SkerryException {
    RemotePath parsed = settable(path);
    StatRequest request = StatRequest.newBuilder().setFile(parsed.reference()).build();
    Optional<ClockCache.Lent> lent =
        memory.flatMap(kept -> kept.lend(parsed.namespace(), principal, request));
    if (lent.isEmpty()
        || !(lent.get().response() instanceof StatReply reply)
        || reply.getAbsent()
        || parsed.pinned()) {
      return Optional.empty();
    }
    return Optional.of(
        new Remembered(
            new LeasedStatus(
                FileStatusMapper.status(parsed, reply.getAttributes()), lent.get().untilNanos()),
            reply.getAttributes().getNoExtendedAttributes(),
            lent.get().marks()));
  }

  @Override
  public Optional<Place> place(String path) throws SkerryException {
    RemotePath parsed = settable(path);
    FileRef file = parsed.reference();
    return place(parsed, file)
        .or(() -> place(parsed, StatRequest.newBuilder().setFile(file).build()));
  }

  private Optional<Place> place(RemotePath path, Message question) {
    Optional<ClockCache.Lent> lent =
        memory.flatMap(kept -> kept.lend(path.namespace(), principal, question));
    if (lent.isEmpty()
        || !(lent.get().response() instanceof StatReply reply)
        || reply.getAbsent()) {
      return Optional.empty();
    }
    long inode = reply.getAttributes().getInode();
    // Adding an entry invalidates the directory's inode key. Only a dentry derived from a listing
    // needs that key.
    List<Long> marks =
        lent.get().marks().stream().filter(it -> it != inode || !reply.hasDelegated()).toList();
    return Optional.of(new Place(inode, marks, lent.get().untilNanos()));
  }

  @Override
  public void listAhead(String directory, String after, int count) throws SkerryException {
    RemotePath parsed = settable(directory);
    if (memory.isPresent()) {
      ListRequest request = DirectoryPage.request(parsed, after).setLimit(count).build();
      try {
        var unused =
            memory.get().askAnew(parsed.namespace(), principal, CacheableQuery.LIST, request);
      } catch (CallFailedException e) {
        throw e.about(parsed.toString());
      }
    }
  }

  @Override
  public Optional<OpenedAhead> openAhead(String path) throws SkerryException {
    RemotePath parsed = settable(path);
    if (memory.isEmpty()) {
      return Optional.empty();
    }
    try {
      long session = calls.sessions().current(parsed.namespace()).id();
      OpenFileRequest request =
          OpenFileRequest.newBuilder().setFile(parsed.reference()).setSession(session).build();
      OpenFileReply reply =
          memory.get().askAnew(parsed.namespace(), principal, CacheableQuery.OPEN, request);
      return Optional.of(
          new OpenedAhead(
              new ReaderHandle(ContentReader.of(data, parsed, reply, 0, /* leased= */ true), locks),
              () -> untilNanos(parsed, request, reply) - System.nanoTime() > 0,
              () -> memory.get().forget(parsed.namespace(), principal, request)));
    } catch (CallFailedException e) {
      throw e.about(parsed.toString());
    }
  }

  private long untilNanos(RemotePath path, Message question, Message response) {
    return memory.orElseThrow().keptUntilNanos(path.namespace(), principal, question, response);
  }

  @Override
  public LeasedStatus statKept(String path) throws SkerryException {
    return leased(settable(path), CacheableQuery.STAT);
  }

  private LeasedStatus leased(RemotePath path, CacheableQuery<StatRequest, StatReply> kind)
      throws SkerryException {
    StatRequest request = StatRequest.newBuilder().setFile(path.reference(LinkPolicy.KEEP)).build();
    StatReply reply = calls.query(path, kind, request);
    return new LeasedStatus(
        FileStatusMapper.status(path, reply.getAttributes()),
        calls.keptUntilNanos(path, request, reply));
  }

  @Override
  public LeasedStatus find(String path) throws SkerryException {
    return leased(settable(path), CacheableQuery.PLACE);
  }

  @Override
  public void keeper(CacheInvalidationListener keeper) {
    memory.ifPresent(cache -> cache.keeper(keeper));
  }
}
