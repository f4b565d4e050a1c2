package io.skerry.client.metadata;

import io.skerry.client.FileStatus;
import io.skerry.client.Links;
import io.skerry.client.SkerryException;
import io.skerry.client.TreeClone;
import io.skerry.proto.rpc.CloneFileRequest;
import io.skerry.proto.rpc.CloneRangeRequest;
import io.skerry.proto.rpc.CloneTreeReply;
import io.skerry.proto.rpc.CloneTreeRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.StatReply;

/// Calls that let files share content.
public final class CloneCalls {
  private final MetadataCalls calls;

  public CloneCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  public FileStatus cloneFile(RemotePath source, RemotePath target, int mode)
      throws SkerryException {
    StatReply reply =
        calls.mutate(
            source,
            () -> source + " -> " + target,
            NamespaceServiceGrpc.getCloneFileMethod(),
            id ->
                CloneFileRequest.newBuilder()
                    .setId(id)
                    .setSource(source.reference(Links.FOLLOW))
                    .setTarget(target.reference())
                    .setMode(mode)
                    .build());
    return StatusTranslation.status(target, reply.getAttributes());
  }

  public TreeClone cloneTree(RemotePath source, RemotePath target, boolean keepTimes)
      throws SkerryException {
    CloneTreeReply reply =
        calls.mutate(
            source,
            () -> source + " -> " + target,
            NamespaceServiceGrpc.getCloneTreeMethod(),
            id ->
                CloneTreeRequest.newBuilder()
                    .setId(id)
                    .setSource(source.reference(Links.FOLLOW))
                    .setTarget(target.reference())
                    .setKeepTimes(keepTimes)
                    .build());
    return new TreeClone(
        StatusTranslation.status(target, reply.getDirectory().getAttributes()),
        reply.getFiles(),
        reply.getDirectories(),
        reply.getOthers(),
        reply.getBytes());
  }

  /// @param offset of the stretch in the source
  /// @param targetOffset where it goes
  public FileStatus cloneRange(
      RemotePath source, long offset, long length, RemotePath target, long targetOffset)
      throws SkerryException {
    StatReply reply =
        calls.mutate(
            target,
            () -> source + " -> " + target,
            NamespaceServiceGrpc.getCloneRangeMethod(),
            id ->
                CloneRangeRequest.newBuilder()
                    .setId(id)
                    .setSource(source.reference(Links.FOLLOW))
                    .setOffset(offset)
                    .setLength(length)
                    .setTarget(target.reference(Links.FOLLOW))
                    .setTargetOffset(targetOffset)
                    .build());
    return StatusTranslation.status(target, reply.getAttributes());
  }
}
