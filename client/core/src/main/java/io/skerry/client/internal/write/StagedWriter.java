package io.skerry.client.internal.write;

import java.util.Optional;
import java.time.Instant;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.ContentCalls;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.namespace.EntryAttributesMapper;
import io.skerry.client.internal.namespace.FileStatusMapper;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.DiscardStagedFileRequest;
import io.skerry.proto.rpc.ExtendStagedFileReply;
import io.skerry.proto.rpc.ExtendStagedFileRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.PublishStagedFileRequest;
import io.skerry.proto.rpc.StagedFileRef;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.types.ErrorCode;
import java.util.Objects;

/// Writes a staged file. Every request names the version that the previous one created, so the data
/// of two writers never mixes. Thread-safe.
public final class StagedWriter implements StagedFile {
  private final MetadataCalls calls;
  private final RemotePath path;
  private final ContentWriter writer;
  private final StagedFileRef opened;
  private final boolean resumable;
  private long position;

  /// Whether the file has been published or discarded.
  private boolean finished;

  private StagedWriter(
      MetadataCalls calls,
      RemotePath path,
      ContentWriter writer,
      StagedFileRef opened,
      boolean resumable) {
    this.calls = calls;
    this.path = path;
    this.writer = writer;
    this.opened = opened;
    this.resumable = resumable;
    this.position = writer.size();
  }

  /// Creates or resumes a staged file.
  public static StagedFile open(
      DataContext context, MetadataCalls calls, RemotePath path, String tag, boolean resume)
      throws SkerryException {
    ContentCalls.Staged file = context.calls().stage(path, tag, resume);
    return new StagedWriter(
        calls, path, ContentWriter.ofStaged(context, path, file), file.reference(), !tag.isEmpty());
  }

  @Override
  public synchronized long position() {
    return position;
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws SkerryException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    long end = positionAfter(length);
    writer.write(position, bytes, offset, length);
    position = end;
  }

  @Override
  public synchronized void skip(long bytes) throws SkerryException {
    position = positionAfter(bytes);
  }

  private long positionAfter(long bytes) throws SkerryException {
    if (bytes < 0 || bytes > Long.MAX_VALUE - position) {
      throw new IllegalArgumentException("invalid length: " + bytes);
    }
    writer.checkOpen();
    return position + bytes;
  }

  @Override
  public synchronized void append(String source, long version, long offset, long length)
      throws SkerryException {
    RemotePath from = RemotePath.parseBelowRoot(source);
    if (!from.namespace().equals(path.namespace())) {
      throw SkerryException.of(ErrorCode.CROSS_NAMESPACE, from + " -> " + path);
    }
    long start = position;
    long end = positionAfter(length);
    writer.sync();
    var request =
        ExtendStagedFileRequest.newBuilder()
            .setSource(from.reference(LinkPolicy.FOLLOW))
            .setSourceVersion(version);
    writer.runOrFail(
        () -> {
          do {
            request.setOffset(offset + position - start).setLength(end - position);
            request.setSourceInode(extend(request, from + " -> " + path).getSourceInode());
          } while (position < end);
        });
  }

  private ExtendStagedFileReply extend(ExtendStagedFileRequest.Builder request, String subject)
      throws SkerryException {
    request.setFile(path.reference()).setStaged(reference()).setPosition(position);
    ExtendStagedFileReply reply =
        calls.mutate(
            path,
            () -> subject,
            NamespaceServiceGrpc.getExtendStagedFileMethod(),
            id -> request.setId(id).build());
    StatReply file = reply.getFile();
    writer.advanceTo(
        FileStatusMapper.status(path, file.getAttributes()), file.getCommittedVersion());
    position = reply.getSize();
    return reply;
  }

  private StagedFileRef reference() {
    return opened.toBuilder().setVersion(writer.version()).build();
  }

  @Override
  public synchronized void checkpoint() throws SkerryException {
    writer.sync();
    if (writer.size() < position) {
      writer.runOrFail(() -> extend(ExtendStagedFileRequest.newBuilder(), path.toString()));
    }
  }

  @Override
  public synchronized FileStatus publish(EntryAttributes attributes, boolean replace)
      throws SkerryException {
    checkpoint();
    var request =
        PublishStagedFileRequest.newBuilder()
            .setFile(path.reference())
            .setStaged(reference())
            .setAttributes(EntryAttributesMapper.message(path, attributes))
            .setReplace(replace);
    FileStatus status =
        calls.mutateToStatus(
            path,
            NamespaceServiceGrpc.getPublishStagedFileMethod(),
            id -> request.setId(id).build());
    finished = true;
    writer.close();
    return status;
  }

  @Override
  public synchronized void discard() throws SkerryException {
    if (finished) {
      return;
    }
    finished = true;
    writer.abort();
    var request =
        DiscardStagedFileRequest.newBuilder().setFile(path.reference()).setStaged(reference());
    calls.mutate(
        path, NamespaceServiceGrpc.getDiscardStagedFileMethod(), id -> request.setId(id).build());
  }

  @Override
  public synchronized void close() throws SkerryException {
    if (resumable) {
      writer.abort();
    } else {
      discard();
    }
  }

  @Override
  public FileStatus replace(FileStatus expected, Optional<Instant> mtime) throws SkerryException {
    throw SkerryException.of(ErrorCode.NOT_SUPPORTED, path.toString());
  }
}
