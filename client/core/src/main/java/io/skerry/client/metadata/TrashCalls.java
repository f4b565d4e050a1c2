package io.skerry.client.metadata;

import io.skerry.client.FileStatus;
import io.skerry.client.SkerryException;
import io.skerry.client.TrashedFile;
import io.skerry.proto.rpc.EmptyTrashRequest;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListTrashReply;
import io.skerry.proto.rpc.ListTrashRequest;
import io.skerry.proto.rpc.RestoreTrashRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.TrashEntry;
import io.skerry.proto.rpc.TrashServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Calls about what was removed.
public final class TrashCalls {
  /// Things that one call lists or removes for good.
  public static final int PAGE = 1_000;

  private final MetadataCalls calls;

  public TrashCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  /// Some of what is in the trash.
  ///
  /// @param next where to go on; 0 at the end
  public record Page(List<TrashedFile> files, long next) {
    public Page {
      files = List.copyOf(files);
    }
  }

  /// @param before `next` of the page before; 0 for the first
  public Page page(RemotePath below, long before) throws SkerryException {
    ListTrashReply reply =
        calls.query(
            below,
            TrashServiceGrpc.getListTrashMethod(),
            ListTrashRequest.newBuilder()
                .setNamespace(below.namespace())
                .addAllNames(below.names())
                .setBefore(before)
                .setLimit(PAGE)
                .build());
    List<TrashedFile> files = new ArrayList<>(reply.getEntriesCount());
    reply.getEntriesList().forEach(entry -> files.add(file(below.namespace(), entry)));
    return new Page(files, reply.getNext());
  }

  private static TrashedFile file(String namespace, TrashEntry entry) {
    // Of a directory that is gone for good nobody knows the path.
    String known = entry.getPath().startsWith("/") ? entry.getPath() : "/?/" + entry.getPath();
    List<String> names = Arrays.stream(known.split("/")).filter(name -> !name.isEmpty()).toList();
    RemotePath path = new RemotePath(namespace, names);
    return new TrashedFile(
        namespace,
        entry.getNumber(),
        path.toString(),
        StatusTranslation.status(path, entry.getAttributes()),
        StatusTranslation.instant(entry.getRemovedNanos()),
        entry.getRemovedBy(),
        entry.getParent(),
        entry.getInPlace());
  }

  /// @param target empty: the old name
  public FileStatus restore(TrashedFile file, Optional<RemotePath> target) throws SkerryException {
    RemotePath path = target.isPresent() ? target.get() : RemotePath.parse(file.path());
    if (!path.namespace().equals(file.namespace())) {
      throw SkerryException.of(ErrorCode.CROSS_NAMESPACE, path.toString());
    }
    FileRef reference =
        target.isPresent()
            ? path.reference()
            : FileRef.newBuilder().setNamespace(file.namespace()).build();
    StatReply reply =
        calls.mutate(
            new RemotePath(file.namespace(), List.of()),
            path::toString,
            TrashServiceGrpc.getRestoreTrashMethod(),
            id ->
                RestoreTrashRequest.newBuilder()
                    .setId(id)
                    .setNamespace(file.namespace())
                    .setNumber(file.number())
                    .setTarget(reference)
                    .build());
    return StatusTranslation.status(path, reply.getAttributes());
  }

  /// @param numbers at most {@link #PAGE}
  public int empty(String namespace, List<Long> numbers) throws SkerryException {
    return calls
        .mutate(
            new RemotePath(namespace, List.of()),
            TrashServiceGrpc.getEmptyTrashMethod(),
            id ->
                EmptyTrashRequest.newBuilder()
                    .setId(id)
                    .setNamespace(namespace)
                    .addAllNumbers(numbers)
                    .build())
        .getEmptied();
  }
}
