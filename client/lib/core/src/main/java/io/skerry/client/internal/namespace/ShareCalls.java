package io.skerry.client.internal.namespace;

import com.google.protobuf.ByteString;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.LinkStatus;
import io.skerry.client.NewLink;
import io.skerry.client.ShareStatus;
import io.skerry.client.ShareUpdate;
import io.skerry.client.Shares;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.CheckLinkReply;
import io.skerry.proto.rpc.CheckLinkRequest;
import io.skerry.proto.rpc.CreateLinkReply;
import io.skerry.proto.rpc.CreateLinkRequest;
import io.skerry.proto.rpc.LinkInfo;
import io.skerry.proto.rpc.LinkServiceGrpc;
import io.skerry.proto.rpc.ListLinksReply;
import io.skerry.proto.rpc.ListLinksRequest;
import io.skerry.proto.rpc.ListSharesReply;
import io.skerry.proto.rpc.ListSharesRequest;
import io.skerry.proto.rpc.PutShareReply;
import io.skerry.proto.rpc.ShareChangeRequest;
import io.skerry.proto.rpc.ShareInfo;
import io.skerry.proto.rpc.ShareRef;
import io.skerry.proto.rpc.ShareServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/// Implements [Shares] with metadata requests.
public final class ShareCalls implements Shares {

  private static final int SEED_BYTES = 32;

  private final MetadataCalls calls;

  public ShareCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public ShareUpdate add(String path, String grantee, NamespaceRole role, LongConsumer progress)
      throws SkerryException {
    RemotePath directory = RemotePath.parseInNamespace(path);
    if (role != NamespaceRole.READER && role != NamespaceRole.WRITER) {
      throw directory.failure(
          ErrorCode.INVALID_ARGUMENT, "a share gives the reader or the writer role");
    }
    FileStatus status = calls.stat(directory, LinkPolicy.FOLLOW, 0);
    var request =
        ShareChangeRequest.newBuilder()
            .setShare(reference(directory.namespace(), status.inode(), grantee))
            .setRole(role.number())
            .setFile(directory.reference(LinkPolicy.FOLLOW));
    return update(change(directory, request));
  }

  @Override
  public ShareUpdate remove(ShareStatus status, LongConsumer progress) throws SkerryException {
    RemotePath path = RemotePath.parse(status.path().orElse("/" + status.namespace()));
    String grantee = status.grantee();
    var request =
        ShareChangeRequest.newBuilder()
            .setShare(reference(status.namespace(), status.inode(), grantee))
            .setRole(NamespaceRole.NONE.number());
    PutShareReply reply = change(path, request);
    if (reply.getRemainingCount() > 0) {
      throw path.failure(
          ErrorCode.ACCESS_REMAINS,
          "%s, but %s still has access through %s"
              .formatted(
                  reply.getChanged() ? "the share was removed" : "it has no such share of its own",
                  grantee,
                  String.join(", and ", reply.getRemainingList())));
    }
    if (!reply.getChanged()) {
      throw path.failure(ErrorCode.NOT_FOUND, "it is not shared with " + grantee);
    }
    return update(reply);
  }

  /// What the change takes away is recorded first, so that it stays withdrawn whatever happens
  /// next.
  private PutShareReply change(RemotePath path, ShareChangeRequest.Builder request)
      throws SkerryException {
    if (request.getRole() != NamespaceRole.WRITER.number()) {
      calls.mutateCluster(
          path.toString(),
          ShareServiceGrpc.getWithdrawShareMethod(),
          id -> request.setId(id).build());
    }
    return calls.mutate(
        path, ShareServiceGrpc.getPutShareMethod(), id -> request.setId(id).build());
  }

  private static ShareUpdate update(PutShareReply reply) {
    return new ShareUpdate(reply.getChanged() ? 1 : 0, 0, List.of(), 0, 0);
  }

  private static ShareRef reference(String namespace, long inode, String grantee) {
    return ShareRef.newBuilder()
        .setNamespace(namespace)
        .setDirectory(inode)
        .setGrantee(grantee)
        .build();
  }

  @Override
  public List<ShareStatus> list(String path) throws SkerryException {
    return list(selecting(path));
  }

  @Override
  public List<ShareStatus> covering(String path) throws SkerryException {
    return RemotePath.parse(path).isClusterRoot()
        ? List.of()
        : list(selecting(path).setCovering(true));
  }

  @Override
  public List<ShareStatus> received() throws SkerryException {
    return list(ListSharesRequest.newBuilder().setReceived(true));
  }

  private static ListSharesRequest.Builder selecting(String path) throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    return ListSharesRequest.newBuilder()
        .setNamespace(parsed.namespace())
        .setPath(parsed.isClusterRoot() ? "" : parsed.toString());
  }

  private List<ShareStatus> list(ListSharesRequest.Builder request) throws SkerryException {
    List<ShareInfo> all = new ArrayList<>();
    do {
      ListSharesReply page =
          calls.queryCluster(ShareServiceGrpc.getListSharesMethod(), request.build());
      all.addAll(page.getSharesList());
      request.setAfter(page.getNext());
    } while (!request.getAfter().isEmpty());
    return all.stream()
        .sorted(
            Comparator.comparing(ShareInfo::getPath)
                .thenComparing(it -> it.getShare().getGrantee()))
        .map(ShareCalls::status)
        .toList();
  }

  private static ShareStatus status(ShareInfo info) {
    return new ShareStatus(
        info.getShare().getNamespace(),
        Optional.of(info.getPath()).filter(it -> !it.isEmpty()),
        info.getShare().getDirectory(),
        info.getShare().getGrantee(),
        NamespaceRole.ofNumber(info.getRole()).orElse(NamespaceRole.NONE),
        info.getGrantor(),
        info.getFile());
  }

  @Override
  public NewLink createLink(String path, Duration ttl, String password, String note)
      throws SkerryException {
    RemotePath target = RemotePath.parseInNamespace(path);
    // Zero selects the default, so a fraction of a second must not be rounded down to it.
    if (!ttl.isZero() && ttl.toSeconds() < 1) {
      throw target.failure(ErrorCode.INVALID_ARGUMENT, "the TTL must be at least a second");
    }
    byte[] seed = new byte[SEED_BYTES];
    new SecureRandom().nextBytes(seed);
    var request =
        CreateLinkRequest.newBuilder()
            .setTarget(target.reference(LinkPolicy.NO_FOLLOW))
            .setSeed(ByteString.copyFrom(seed))
            .setTtlSeconds((int) Math.min(ttl.toSeconds(), Integer.MAX_VALUE))
            .setPassword(password)
            .setNote(note);
    calls.mutate(target, LinkServiceGrpc.getBindLinkMethod(), id -> request.setId(id).build());
    CreateLinkReply reply =
        calls.mutateCluster(
            target.toString(),
            LinkServiceGrpc.getCreateLinkMethod(),
            id -> request.setId(id).build());
    return new NewLink(reply.getUrl(), linkStatus(reply.getLink()));
  }

  @Override
  public Optional<String> linkRefusal(String path) throws SkerryException {
    var request =
        CheckLinkRequest.newBuilder().setTarget(RemotePath.parseInNamespace(path).reference());
    return Optional.of(calls.queryCluster(LinkServiceGrpc.getCheckLinkMethod(), request.build()))
        .map(CheckLinkReply::getRefusal)
        .filter(it -> !it.isEmpty());
  }

  @Override
  public List<LinkStatus> links(String path) throws SkerryException {
    var request = ListLinksRequest.newBuilder().setPath(RemotePath.parse(path).toString());
    List<LinkStatus> all = new ArrayList<>();
    ListLinksReply page;
    do {
      page = calls.queryCluster(LinkServiceGrpc.getListLinksMethod(), request.build());
      for (LinkInfo link : page.getLinksList()) {
        all.add(linkStatus(link));
        request.setAfter(link.getId());
      }
    } while (page.getMore());
    all.sort(Comparator.comparing(LinkStatus::path).thenComparing(LinkStatus::created));
    return List.copyOf(all);
  }

  private static LinkStatus linkStatus(LinkInfo info) {
    return new LinkStatus(
        info.getId(),
        info.getPath(),
        info.getDirectory(),
        info.getUser(),
        info.getNote(),
        Instant.ofEpochMilli(info.getCreatedAtMillis()),
        Instant.ofEpochMilli(info.getExpiresAtMillis()),
        info.getHasPassword(),
        info.getRevocable());
  }

  @Override
  @Deprecated
  public FileStatus reapply(String path, boolean keepMask) throws SkerryException {
    return calls.stat(RemotePath.parseInNamespace(path), LinkPolicy.NO_FOLLOW, 0);
  }
}
