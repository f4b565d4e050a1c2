package io.skerry.client.internal;

import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.spi.LinkedInodes;
import io.skerry.proto.rpc.FindLinkedRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Implements [LinkedInodes] with metadata requests.
record RemoteLinkedInodes(MetadataCalls calls) implements LinkedInodes {
  private static final int INODES_PER_REQUEST = 1_000;

  @Override
  public Set<Long> find(String path, Collection<Long> inodes) throws SkerryException {
    RemotePath parsed = RemotePath.parseInNamespace(path);
    List<Long> all = List.copyOf(inodes);
    Set<Long> linked = new HashSet<>();
    for (int i = 0; i < all.size(); i += INODES_PER_REQUEST) {
      FindLinkedRequest request =
          FindLinkedRequest.newBuilder()
              .setFile(parsed.reference(LinkPolicy.FOLLOW))
              .addAllInodes(all.subList(i, Math.min(all.size(), i + INODES_PER_REQUEST)))
              .build();
      linked.addAll(
          calls.query(parsed, NamespaceServiceGrpc.getFindLinkedMethod(), request).getInodesList());
    }
    return linked;
  }
}
