package io.skerry.client.internal.object;

import io.skerry.client.DataRun;
import io.skerry.client.FileReader;
import io.skerry.client.Restrictions;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.namespace.EntryAttributesMapper;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.storage.Failures;
import io.skerry.client.internal.write.SmallUpload;
import io.skerry.client.internal.write.StagedWriter;
import io.skerry.client.s3.ContentTag;
import io.skerry.client.s3.ObjectMetadata;
import io.skerry.client.s3.ObjectStatus;
import io.skerry.client.s3.ObjectWriter;
import io.skerry.client.s3.OpenObject;
import io.skerry.client.s3.Part;
import io.skerry.client.s3.WriteCondition;
import io.skerry.proto.rpc.ObjectInfo;
import io.skerry.proto.rpc.ObjectServiceGrpc;
import io.skerry.proto.rpc.PutObjectRequest;
import io.skerry.proto.rpc.StageObjectRequest;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Writes an object or part. Small content is buffered and committed with one request; other
/// content goes to a staged file. Not thread-safe.
final class RemoteObjectWriter implements ObjectWriter {
  /// The buffer is outside the client's memory budget, and a gateway has many writers.
  private static final int MAX_BUFFERED_BYTES = 256 << 10;

  private static final int COPY_BYTES = 256 << 10;

  private final DataContext context;
  private final MetadataCalls calls;
  private final RemotePath path;
  private final PutObjectRequest target;
  private final boolean large;
  private byte[] buffer;
  private int buffered;
  private Restrictions restrictions = Restrictions.NONE;
  private Optional<StagedWriter> staged = Optional.empty();

  /// @param target a request with the bucket and key
  RemoteObjectWriter(
      DataContext context,
      MetadataCalls calls,
      RemotePath path,
      PutObjectRequest target,
      long lengthHint) {
    this.context = context;
    this.calls = calls;
    this.path = path;
    this.target = target;
    this.large = lengthHint > MAX_BUFFERED_BYTES;
    this.buffer = new byte[0];
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws SkerryException {
    if (large || staged.isPresent() || length > MAX_BUFFERED_BYTES - buffered) {
      stage().write(bytes, offset, length);
      return;
    }
    if (length > buffer.length - buffered) {
      buffer =
          Arrays.copyOf(
              buffer, Math.min(MAX_BUFFERED_BYTES, Math.max(2 * buffer.length, buffered + length)));
    }
    System.arraycopy(bytes, offset, buffer, buffered, length);
    buffered += length;
  }

  private StagedWriter stage() throws SkerryException {
    if (staged.isEmpty()) {
      var request =
          StageObjectRequest.newBuilder()
              .setBucket(target.getBucket())
              .setObjectKey(target.getObjectKey());
      StagedWriter writer =
          StagedWriter.of(context, calls, path, context.calls().stage(path, request));
      staged = Optional.of(writer);
      writer.write(buffer, 0, buffered);
      buffer = new byte[0];
    }
    return staged.orElseThrow();
  }

  @Override
  public void copy(OpenObject source, long offset, long length) throws SkerryException {
    Objects.checkFromIndexSize(offset, length, source.head().status().size());
    if (length == 0) {
      return;
    }
    FileReader reader = source.content().orElseThrow();
    long end = offset + length;
    long from = offset;
    long to = offset;
    if (RemotePath.parse(reader.inodePath()).namespace().equals(path.namespace())) {
      from = length == reader.size() ? offset : end;
      to = end;
      long position = 0;
      // Narrow the range to whole runs.
      for (DataRun run : length == reader.size() ? List.<DataRun>of() : reader.runs()) {
        if (position >= offset && position + run.length() <= end) {
          from = Math.min(from, position);
          to = position + run.length();
        }
        position += run.length();
      }
    }
    stream(reader, offset, from);
    if (to > from) {
      stage().append(reader.inodePath(), reader.status().version(), from, to - from);
    }
    stream(reader, to, end);
  }

  @Override
  public void restrict(Restrictions added) {
    restrictions = restrictions.and(added);
  }

  private void stream(FileReader reader, long from, long to) throws SkerryException {
    byte[] bytes = new byte[(int) Math.min(to - from, COPY_BYTES)];
    try (InputStream in = reader.stream(from, to - from)) {
      for (int count; from < to && (count = in.read(bytes)) > 0; ) {
        write(bytes, 0, count);
      }
    } catch (SkerryException e) {
      throw e;
    } catch (IOException e) {
      throw Failures.internal(path, e);
    }
  }

  @Override
  public ObjectStatus publish(ContentTag tag, ObjectMetadata metadata, WriteCondition condition)
      throws SkerryException {
    return ObjectMapper.status(
        commit(
            target.toBuilder()
                .setTag(ObjectMapper.message(tag))
                .setMetadata(ObjectMapper.message(metadata))
                .setCondition(ObjectMapper.message(condition))));
  }

  @Override
  public Part publishPart(String uploadId, int number, ContentTag tag) throws SkerryException {
    if (uploadId.isEmpty()) {
      throw path.failure(ErrorCode.NOT_FOUND, "the upload does not exist");
    }
    ObjectStatus part =
        ObjectMapper.status(
            commit(
                target.toBuilder()
                    .setTag(ObjectMapper.message(tag))
                    .setUploadId(uploadId)
                    .setNumber(number)));
    return new Part(number, part.size(), part.modified(), part.etag(), part.checksum());
  }

  private ObjectInfo commit(PutObjectRequest.Builder request) throws SkerryException {
    request.setRestrictions(EntryAttributesMapper.message(restrictions));
    if (staged.isEmpty()) {
      Optional<ObjectInfo> written =
          SmallUpload.tryCommit(
              context,
              path,
              ByteBuffer.wrap(buffer, 0, buffered),
              data -> send(request.setUploaded(data)));
      if (written.isPresent()) {
        return written.get();
      }
    }
    return stage().finishWith(file -> send(request.setStaged(file)));
  }

  private ObjectInfo send(PutObjectRequest.Builder request) throws SkerryException {
    return calls.mutate(
        path, ObjectServiceGrpc.getPutObjectMethod(), id -> request.setId(id).build());
  }

  @Override
  public void close() {
    try {
      if (staged.isPresent()) {
        staged.get().discard();
      }
    } catch (SkerryException e) {
      // The server deletes the file when the session ends, or after a day without a lease.
    }
  }
}
