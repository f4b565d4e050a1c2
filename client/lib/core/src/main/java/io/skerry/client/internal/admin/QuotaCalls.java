package io.skerry.client.internal.admin;

import io.skerry.client.LinkPolicy;
import io.skerry.client.admin.DirectoryQuotaStatus;
import io.skerry.client.admin.DirectoryQuotas;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.FindQuotaReply;
import io.skerry.proto.rpc.FindQuotaRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.SetDirectoryQuotaRequest;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;

/// Implements [DirectoryQuotas] with metadata requests.
public final class QuotaCalls implements DirectoryQuotas {
  private final MetadataCalls calls;

  public QuotaCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public Optional<DirectoryQuotaStatus> lookup(String path) throws SkerryException {
    RemotePath parsed = RemotePath.parseInNamespace(path);
    FindQuotaReply reply =
        calls.query(
            parsed,
            NamespaceServiceGrpc.getFindQuotaMethod(),
            FindQuotaRequest.newBuilder().setFile(parsed.reference(LinkPolicy.FOLLOW)).build());
    return Optional.of(reply)
        .filter(quota -> quota.getDirectory() != 0)
        .map(quota ->
            new DirectoryQuotaStatus(
                quota.getName(),
                quota.getDirectory(),
                quota.getBytes(),
                quota.getInodes(),
                quota.getMaxBytes(),
                quota.getMaxInodes(),
                quota.getScanning()));
  }

  @Override
  public void set(String directory, long bytes, long inodes) throws SkerryException {
    RemotePath parsed = RemotePath.parseInNamespace(directory);
    if (parsed.isNamespaceRoot()) {
      throw SkerryException.of(
          ErrorCode.INVALID_ARGUMENT,
          directory,
          "is the root of a namespace; use skerry namespace set with quota-bytes");
    }
    var request =
        SetDirectoryQuotaRequest.newBuilder()
            .setDirectory(parsed.reference(LinkPolicy.FOLLOW))
            .setMaxBytes(bytes)
            .setMaxInodes(inodes);
    calls.mutate(
        parsed, NamespaceServiceGrpc.getSetDirectoryQuotaMethod(), id -> request.setId(id).build());
  }
}
