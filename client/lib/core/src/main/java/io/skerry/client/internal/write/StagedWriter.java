package io.skerry.client.internal.write;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Restrictions;
import io.skerry.client.StagedFile;
import io.skerry.client.Timestamps;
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
import io.skerry.proto.rpc.ReplaceWithStagedFileRequest;
import io.skerry.proto.rpc.StagedFileRef;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.types.ErrorCode;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/// Writes a staged file. Every request names the version that the previous one created, so the data
/// of two writers never mixes. Thread-safe.
public final class StagedWriter implements StagedFile {
  /// Number of cloned ranges at which a checkpoint is made.
  private static final int CHECKPOINT_RANGES = 1_024;

  private final MetadataCalls calls;
  private final RemotePath path;
  private final ContentWriter writer;
  private final StagedFileRef opened;
  private final boolean resumable;
  private final Map<Source, PendingRanges> sources = new LinkedHashMap<>();
  private long position;
  private Restrictions restrictions = Restrictions.NONE;
  private boolean endLinks;

  /// Whether the file has been published or discarded.
  private boolean finished;

  /// Ranges appended since the last checkpoint. While there are any, the server knows that the file
  /// may have gaps, and the writer's own commits do not count as checkpoints.
  private int ranges;

  /// Bytes written since the first of those ranges.
  private long bytesSinceRange;

  private record Source(RemotePath path, long version) {}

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

  /// Writes a file that has been staged and cannot be resumed.
  public static StagedWriter of(
      DataContext context, MetadataCalls calls, RemotePath path, ContentCalls.Staged file) {
    return new StagedWriter(
        calls, path, ContentWriter.ofStaged(context, path, file), file.reference(), false);
  }

  /// Sends all data, and then a request that takes the file over.
  public synchronized <R> R finishWith(Committer<StagedFileRef, R> committer)
      throws SkerryException {
    flush(/* resumePoint= */ false);
    R reply = committer.commit(reference());
    finished = true;
    writer.close();
    return reply;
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
    bytesSinceRange += ranges > 0 ? length : 0;
    if (bytesSinceRange >= ContentWriter.CHECKPOINT_BYTES) {
      writer.runOrFail(this::checkpoint);
    }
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
    if (offset < 0) {
      throw new IllegalArgumentException("invalid offset: " + offset);
    }
    long end = positionAfter(length);
    Source key = new Source(from, version);
    // The first request identifies the source's inode, or tells the server that gaps may follow.
    boolean first = ranges == 0 || !sources.containsKey(key);
    PendingRanges pending = sources.computeIfAbsent(key, any -> new PendingRanges());
    ranges += pending.add(position, offset, length) ? 1 : 0;
    position = end;
    if (first) {
      send(key, pending);
    }
    if (ranges >= CHECKPOINT_RANGES) {
      writer.runOrFail(this::checkpoint);
    }
  }

  private void send(Source source, PendingRanges pending) throws SkerryException {
    while (!pending.isEmpty()) {
      var request =
          pending
              .nextRequest()
              .setSource(source.path().reference(LinkPolicy.FOLLOW))
              .setSourceVersion(source.version());
      writer.resumeOrFail(); // the request must name the current version
      writer.runOrFail(() -> pending.acknowledge(extend(request, source.path() + " -> " + path)));
    }
  }

  private ExtendStagedFileReply extend(ExtendStagedFileRequest.Builder request, String subject)
      throws SkerryException {
    request.setFile(path.reference()).setStaged(reference());
    ExtendStagedFileReply reply =
        calls.mutate(
            path,
            () -> subject,
            NamespaceServiceGrpc.getExtendStagedFileMethod(),
            id -> request.setId(id).build());
    StatReply file = reply.getFile();
    writer.advanceTo(
        FileStatusMapper.status(path, file.getAttributes()), file.getCommittedVersion());
    return reply;
  }

  private StagedFileRef reference() {
    return opened.toBuilder().setVersion(writer.version()).build();
  }

  @Override
  public synchronized void checkpoint() throws SkerryException {
    flush(/* resumePoint= */ true);
  }

  /// Sends all data, ranges and holes.
  ///
  /// @param resumePoint whether a later writer must be able to resume from here
  private void flush(boolean resumePoint) throws SkerryException {
    writer.checkOpen();
    for (Map.Entry<Source, PendingRanges> source : sources.entrySet()) {
      send(source.getKey(), source.getValue());
    }
    writer.sync();
    if (writer.size() < position || (resumePoint && ranges > 0)) {
      var request = ExtendStagedFileRequest.newBuilder().setCheckpoint(position);
      writer.runOrFail(() -> extend(request, path.toString()));
      ranges = 0;
      bytesSinceRange = 0;
    }
  }

  @Override
  public synchronized FileStatus publish(EntryAttributes attributes, boolean replace)
      throws SkerryException {
    flush(/* resumePoint= */ false);
    var request =
        PublishStagedFileRequest.newBuilder()
            .setFile(path.reference())
            .setStaged(reference())
            .setAttributes(EntryAttributesMapper.message(path, attributes))
            .setReplace(replace);
    StatReply reply =
        calls.mutate(
            path,
            NamespaceServiceGrpc.getPublishStagedFileMethod(),
            id -> request.setId(id).build());
    return finish(reply, writer.version());
  }

  @Override
  public synchronized FileStatus replace(
      FileStatus expected, Optional<Instant> mtime, OptionalInt mode) throws SkerryException {
    var request = ReplaceWithStagedFileRequest.newBuilder();
    Timestamps.toNanos(path.toString(), mtime).ifPresent(request::setMtimeNanos);
    mode.ifPresent(request::setMode);
    return sendReplace(expected, request);
  }

  @Override
  public synchronized FileStatus replace(FileStatus expected, EntryAttributes attributes)
      throws SkerryException {
    return sendReplace(
        expected,
        ReplaceWithStagedFileRequest.newBuilder()
            .setAttributes(EntryAttributesMapper.message(path, attributes)));
  }

  @Override
  public synchronized void restrictOnReplace(Restrictions added) {
    restrictions = restrictions.and(added);
  }

  @Override
  public synchronized void endLinksOnReplace() {
    endLinks = true;
  }

  @Override
  public String inodePath() {
    return writer.inodePath().text();
  }

  private FileStatus sendReplace(FileStatus expected, ReplaceWithStagedFileRequest.Builder request)
      throws SkerryException {
    flush(/* resumePoint= */ false);
    request.setFile(path.reference()).setStaged(reference());
    request.setRestrictions(EntryAttributesMapper.message(restrictions)).setEndLinks(endLinks);
    request.getExpectedBuilder().setInode(expected.inode()).setVersion(expected.version());
    StatReply reply =
        calls.mutateFile(
            path,
            expected.inode(),
            NamespaceServiceGrpc.getReplaceWithStagedFileMethod(),
            id -> request.setId(id).build());
    return finish(reply, reply.getCommittedVersion());
  }

  private FileStatus finish(StatReply reply, long version) throws SkerryException {
    finished = true;
    writer.close();
    return FileStatusMapper.written(path, reply.getAttributes(), version);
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
}
