package io.skerry.client.internal;

import static io.skerry.client.internal.path.RemotePath.parseInNamespace;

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
import io.skerry.proto.rpc.OpenResult;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Implements [CachedFiles]: metadata cache lookups and prefetching for front ends.
final class CachedFileCalls implements CachedFiles {
  private final DataContext data;
  private final FileLocks locks;
  private final Optional<Delegations> delegations;
  private final Principal principal;
  private final MetadataCalls calls;

  CachedFileCalls(MetadataCalls calls, DataContext data, FileLocks locks) {
    this.calls = calls;
    this.data = data;
    this.locks = locks;
    this.delegations = calls.cache();
    this.principal = calls.principal();
  }

  @Override
  public boolean isHighLatency(String path) throws SkerryException {
    RemotePath parsed = parseInNamespace(path);
    return delegations
        .filter(cache -> cache.isHighLatency(parsed.namespace(), principal))
        .isPresent();
  }

  @Override
  public Optional<CachedStatus> cachedStatus(String path) throws SkerryException {
    RemotePath parsed = parseInNamespace(path);
    StatRequest request = StatRequest.newBuilder().setFile(parsed.reference()).build();
    Optional<ClockCache.LeasedResponse> entry =
        delegations.flatMap(cache -> cache.getLeased(parsed.namespace(), principal, request));
    if (entry.isEmpty()
        || !(entry.get().response() instanceof StatReply reply)
        || reply.getAbsent()
        || parsed.isPinned()) {
      return Optional.empty();
    }
    return Optional.of(
        new CachedStatus(
            new LeasedStatus(
                FileStatusMapper.status(parsed, reply.getAttributes()), entry.get().untilNanos()),
            reply.getAttributes().getNoExtendedAttributes(),
            entry.get().invalidationKeys()));
  }

  @Override
  public Optional<DentryLease> cachedDentry(String path) throws SkerryException {
    RemotePath parsed = parseInNamespace(path);
    FileRef file = parsed.reference();
    return cachedDentry(parsed, file)
        .or(() -> cachedDentry(parsed, StatRequest.newBuilder().setFile(file).build()));
  }

  private Optional<DentryLease> cachedDentry(RemotePath path, Message request) {
    Optional<ClockCache.LeasedResponse> entry =
        delegations.flatMap(cache -> cache.getLeased(path.namespace(), principal, request));
    if (entry.isEmpty()
        || !(entry.get().response() instanceof StatReply reply)
        || reply.getAbsent()) {
      return Optional.empty();
    }
    long inode = reply.getAttributes().getInode();
    // Adding an entry invalidates the directory's inode key. Only a dentry derived from a listing
    // needs that key.
    List<Long> invalidationKeys =
        entry.get().invalidationKeys().stream()
            .filter(it -> it != inode || !reply.hasDelegation())
            .toList();
    return Optional.of(new DentryLease(inode, invalidationKeys, entry.get().untilNanos()));
  }

  @Override
  public void prefetchListing(String directory, String after, int count) throws SkerryException {
    RemotePath parsed = parseInNamespace(directory);
    if (delegations.isPresent()) {
      ListRequest request = DirectoryPage.request(parsed, after).setLimit(count).build();
      try {
        var unused =
            delegations.get().refresh(parsed.namespace(), principal, CacheableQuery.LIST, request);
      } catch (CallFailedException e) {
        throw e.forPath(parsed.toString());
      }
    }
  }

  @Override
  public List<Optional<PrefetchedFile>> prefetchFiles(List<String> paths) throws SkerryException {
    RemotePath first = parseInNamespace(paths.get(0));
    if (delegations.isEmpty()) {
      return Collections.nCopies(paths.size(), Optional.empty());
    }
    try {
      long session = calls.sessions().current(first.namespace()).id();
      List<RemotePath> parsed = new ArrayList<>();
      List<OpenFileRequest> requests = new ArrayList<>();
      for (String path : paths) {
        RemotePath file = parseInNamespace(path);
        if (!file.namespace().equals(first.namespace())) {
          throw SkerryException.of(ErrorCode.CROSS_NAMESPACE, path);
        }
        parsed.add(file);
        requests.add(data.calls().openRequest(file.reference()).setSession(session).build());
      }
      List<OpenResult> results = delegations.get().openAll(first.namespace(), principal, requests);
      List<Optional<PrefetchedFile>> files = new ArrayList<>();
      for (int i = 0; i < results.size(); i++) {
        files.add(
            results.get(i).hasFile()
                ? Optional.of(prefetched(parsed.get(i), requests.get(i), results.get(i).getFile()))
                : Optional.empty());
      }
      return files;
    } catch (CallFailedException e) {
      throw e.forPath(first.toString());
    }
  }

  private PrefetchedFile prefetched(RemotePath path, OpenFileRequest request, OpenFileReply reply)
      throws SkerryException {
    return new PrefetchedFile(
        new ReaderHandle(ContentReader.of(data, path, reply, 0, /* leased= */ true), locks),
        () -> expiresAtNanos(path, request, reply) - System.nanoTime() > 0,
        () -> delegations.orElseThrow().evict(path.namespace(), principal, request));
  }

  private long expiresAtNanos(RemotePath path, Message request, Message response) {
    return delegations
        .orElseThrow()
        .leasedUntilNanos(path.namespace(), principal, request, response);
  }

  @Override
  public LeasedStatus statWithLease(String path) throws SkerryException {
    return queryWithLease(parseInNamespace(path), CacheableQuery.STAT);
  }

  private LeasedStatus queryWithLease(RemotePath path, CacheableQuery<StatRequest, StatReply> kind)
      throws SkerryException {
    StatRequest request =
        StatRequest.newBuilder().setFile(path.reference(LinkPolicy.NO_FOLLOW)).build();
    StatReply reply = calls.query(path, kind, request);
    return new LeasedStatus(
        FileStatusMapper.status(path, reply.getAttributes()),
        calls.leasedUntilNanos(path, request, reply));
  }

  @Override
  public LeasedStatus lookup(String path) throws SkerryException {
    return queryWithLease(parseInNamespace(path), CacheableQuery.LOOKUP);
  }

  @Override
  public void setInvalidationListener(CacheInvalidationListener listener) {
    delegations.ifPresent(cache -> cache.setInvalidationListener(listener));
  }
}
