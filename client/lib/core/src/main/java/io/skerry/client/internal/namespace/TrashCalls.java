package io.skerry.client.internal.namespace;

import io.skerry.client.FileStatus;
import io.skerry.client.Trash;
import io.skerry.client.TrashedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.EmptyTrashRequest;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListTrashReply;
import io.skerry.proto.rpc.ListTrashRequest;
import io.skerry.proto.rpc.RestoreTrashEntriesRequest;
import io.skerry.proto.rpc.RestoreTrashRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.TrashEntry;
import io.skerry.proto.rpc.TrashServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;

/// Implements [Trash] with metadata requests.
public final class TrashCalls implements Trash {
  /// Maximum number of entries listed or purged per request.
  private static final int PAGE_SIZE = 1_000;

  private final MetadataCalls calls;

  public TrashCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public Iterable<TrashedFile> list(String path, long before) throws SkerryException {
    RemotePath root = RemotePath.parseInNamespace(path);
    Page first = page(root, before);
    return () -> new EntryIterator(root, first);
  }

  /// @param before exclusive upper bound of the entry IDs
  private Page page(RemotePath root, long before) throws SkerryException {
    ListTrashReply reply =
        calls.query(
            root,
            TrashServiceGrpc.getListTrashMethod(),
            ListTrashRequest.newBuilder()
                .setNamespace(root.namespace())
                .addAllNames(root.names())
                .setBefore(before)
                .setLimit(PAGE_SIZE)
                .build());
    List<TrashedFile> files = new ArrayList<>(reply.getEntriesCount());
    reply.getEntriesList().forEach(entry -> files.add(file(root.namespace(), entry)));
    return new Page(files, reply.getNext());
  }

  private static TrashedFile file(String namespace, TrashEntry entry) {
    // The path of a purged ancestor is unknown.
    String displayPath =
        entry.getPath().startsWith("/") ? entry.getPath() : "/?/" + entry.getPath();
    List<String> names =
        Arrays.stream(displayPath.split("/")).filter(name -> !name.isEmpty()).toList();
    RemotePath path = new RemotePath(namespace, names);
    return new TrashedFile(
        namespace,
        entry.getNumber(),
        path.toString(),
        FileStatusMapper.status(path, entry.getAttributes()),
        FileStatusMapper.instant(entry.getRemovedNanos()),
        entry.getRemovedBy(),
        entry.getParent(),
        entry.getParentExists());
  }

  @Override
  public FileStatus restore(TrashedFile file) throws SkerryException {
    return restore(file, Optional.empty());
  }

  /// @param target empty for the original path
  private FileStatus restore(TrashedFile file, Optional<RemotePath> target) throws SkerryException {
    RemotePath path = target.isPresent() ? target.get() : RemotePath.parse(file.path());
    if (!path.namespace().equals(file.namespace())) {
      throw SkerryException.of(ErrorCode.CROSS_NAMESPACE, path.toString());
    }
    FileRef reference =
        target.isPresent()
            ? path.reference()
            : FileRef.newBuilder().setNamespace(file.namespace()).build();
    var request =
        RestoreTrashRequest.newBuilder()
            .setNamespace(file.namespace())
            .setNumber(file.id())
            .setTarget(reference);
    StatReply reply =
        calls.mutate(
            new RemotePath(file.namespace(), List.of()),
            path::toString,
            TrashServiceGrpc.getRestoreTrashMethod(),
            id -> request.setId(id).build());
    return FileStatusMapper.status(path, reply.getAttributes());
  }

  @Override
  public FileStatus restore(TrashedFile file, String target) throws SkerryException {
    return restore(file, Optional.of(RemotePath.parseBelowRoot(target)));
  }

  @Override
  public List<Optional<SkerryException>> restoreAll(String namespace, List<TrashedFile> files)
      throws SkerryException {
    return new StepSender(calls, namespace)
        .send(
            files,
            TrashedFile::path,
            TrashServiceGrpc.getRestoreTrashEntriesMethod(),
            (id, part) ->
                RestoreTrashEntriesRequest.newBuilder()
                    .setId(id)
                    .setNamespace(namespace)
                    .addAllNumbers(part.stream().map(TrashedFile::id).toList())
                    .build());
  }

  @Override
  public long purge(String namespace, List<TrashedFile> files) throws SkerryException {
    // Purge oldest first: an entry's permissions cannot be checked once its parent is purged.
    List<Long> ids = new ArrayList<>(files.stream().map(TrashedFile::id).sorted().toList());
    long purged = 0;
    for (int i = 0; i < ids.size(); i += PAGE_SIZE) {
      int end = Math.min(ids.size(), i + PAGE_SIZE);
      purged += purgeBatch(namespace, ids.subList(i, end));
    }
    return purged;
  }

  @Override
  public long empty(String path) throws SkerryException {
    RemotePath root = RemotePath.parseInNamespace(path);
    long purged = 0;
    List<TrashedFile> batch = new ArrayList<>();
    for (long before = Long.MAX_VALUE; before != 0; ) {
      Page page = page(root, before);
      batch.addAll(page.files());
      before = page.next();
      if (before == 0 || batch.size() >= PAGE_SIZE) {
        purged += purge(root.namespace(), batch);
        batch.clear();
      }
    }
    return purged;
  }

  /// Iterates with one page in memory at a time.
  private final class EntryIterator implements Iterator<TrashedFile> {
    private final RemotePath root;
    private Page page;
    private int position;

    private EntryIterator(RemotePath root, Page first) {
      this.root = root;
      this.page = first;
    }

    @Override
    public boolean hasNext() {
      while (position >= page.files().size() && page.next() != 0) {
        try {
          page = page(root, page.next());
        } catch (SkerryException e) {
          throw new UncheckedIOException(e);
        }
        position = 0;
      }
      return position < page.files().size();
    }

    @Override
    public TrashedFile next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return page.files().get(position++);
    }
  }

  /// One page of a trash listing.
  ///
  /// @param next cursor of the next page; 0 at the end
  private record Page(List<TrashedFile> files, long next) {
    Page {
      files = List.copyOf(files);
    }
  }

  /// @param ids at most [#PAGE_SIZE] entry IDs
  private int purgeBatch(String namespace, List<Long> ids) throws SkerryException {
    var request = EmptyTrashRequest.newBuilder().setNamespace(namespace).addAllNumbers(ids);
    return calls
        .mutate(
            new RemotePath(namespace, List.of()),
            TrashServiceGrpc.getEmptyTrashMethod(),
            id -> request.setId(id).build())
        .getDeleted();
  }
}
