package io.skerry.client.internal.admin;

import io.skerry.client.LinkPolicy;
import io.skerry.client.admin.DirectoryQuotaStatus;
import io.skerry.client.admin.DirectoryQuotas;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.CheckedPaths;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.FindQuotaReply;
import io.skerry.proto.rpc.FindQuotaRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.SetDirectoryQuotaRequest;
import io.skerry.proto.rpc.StatReply;
import java.util.Optional;

/// Implements [DirectoryQuotas] with metadata requests.
public final class QuotaCalls implements DirectoryQuotas {
  private final MetadataCalls calls;

  public QuotaCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public Optional<DirectoryQuotaStatus> find(String path) throws SkerryException {
    RemotePath parsed = CheckedPaths.settable(path);
    FindQuotaReply reply =
        calls.query(
            parsed,
            NamespaceServiceGrpc.getFindQuotaMethod(),
            FindQuotaRequest.newBuilder().setFile(parsed.reference(LinkPolicy.FOLLOW)).build());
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

  @Override
  public void set(String directory, long bytes, long inodes) throws SkerryException {
    RemotePath parsed = CheckedPaths.changeable(directory);
    SetDirectoryQuotaRequest template =
        SetDirectoryQuotaRequest.newBuilder()
            .setDirectory(parsed.reference(LinkPolicy.FOLLOW))
            .setBytesMax(bytes)
            .setInodesMax(inodes)
            .build();
    StatReply unused =
        calls.mutate(
            parsed,
            NamespaceServiceGrpc.getSetDirectoryQuotaMethod(),
            id -> template.toBuilder().setId(id).build());
  }
}
