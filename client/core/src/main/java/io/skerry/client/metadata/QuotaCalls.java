package io.skerry.client.metadata;

import io.skerry.client.DirectoryQuotaStatus;
import io.skerry.client.Links;
import io.skerry.client.SkerryException;
import io.skerry.proto.rpc.FindQuotaReply;
import io.skerry.proto.rpc.FindQuotaRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.SetDirectoryQuotaRequest;
import io.skerry.proto.rpc.StatReply;
import java.util.Optional;

/// Calls about quotas of directories.
public final class QuotaCalls {
  private final MetadataCalls calls;

  public QuotaCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  public Optional<DirectoryQuotaStatus> find(RemotePath path) throws SkerryException {
    FindQuotaReply reply =
        calls.query(
            path,
            NamespaceServiceGrpc.getFindQuotaMethod(),
            FindQuotaRequest.newBuilder().setFile(path.reference(Links.FOLLOW)).build());
    return Optional.of(reply)
        .filter(found -> found.getDirectory() != 0)
        .map(
            found ->
                new DirectoryQuotaStatus(
                    found.getName(),
                    found.getDirectory(),
                    found.getBytes(),
                    found.getInodes(),
                    found.getBytesMax(),
                    found.getInodesMax(),
                    found.getCounting()));
  }

  public void set(RemotePath directory, long bytes, long inodes) throws SkerryException {
    SetDirectoryQuotaRequest template =
        SetDirectoryQuotaRequest.newBuilder()
            .setDirectory(directory.reference(Links.FOLLOW))
            .setBytesMax(bytes)
            .setInodesMax(inodes)
            .build();
    StatReply unused =
        calls.mutate(
            directory,
            NamespaceServiceGrpc.getSetDirectoryQuotaMethod(),
            id -> template.toBuilder().setId(id).build());
  }
}
