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
import io.skerry.proto.rpc.ListSharesRequest;
import io.skerry.proto.rpc.ReapplySharesRequest;
import io.skerry.proto.rpc.SetShareRequest;
import io.skerry.proto.rpc.ShareInfo;
import io.skerry.proto.rpc.ShareRef;
import io.skerry.proto.rpc.ShareServiceGrpc;
import io.skerry.proto.rpc.UpdateShareAclsReply;
import io.skerry.proto.rpc.UpdateShareAclsRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/// Implements [Shares] with metadata requests.
public final class ShareCalls implements Shares {
  private static final int MAX_NAMED = 5;
  private static final int SEED_BYTES = 32;

  /// Bounds the passes over a tree in which entries keep moving.
  private static final int MAX_PASSES = 4;

  /// The errors for a directory that the caller cannot reach or that was deleted.
  private static final Set<ErrorCode> UNREACHABLE =
      Set.of(ErrorCode.PERMISSION_DENIED, ErrorCode.STALE);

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
    if (!status.isDirectory()) {
      throw directory.failure(
          ErrorCode.NOT_A_DIRECTORY,
          "only directories can be shared; move the file into a directory of its own");
    }
    ShareRef share = reference(directory.namespace(), status.inode(), grantee);
    set(directory, SetShareRequest.newBuilder().setShare(share).setRole(role.number()));
    return updateAcls(directory, share, progress);
  }

  @Override
  public ShareUpdate remove(ShareStatus status, LongConsumer progress) throws SkerryException {
    RemotePath directory = RemotePath.parse(status.path().orElse("/" + status.namespace()));
    ShareRef share = reference(status.namespace(), status.inode(), status.grantee());
    set(
        directory,
        SetShareRequest.newBuilder().setShare(share).setRole(NamespaceRole.NONE.number()));
    ShareUpdate update;
    try {
      update = updateAcls(directory, share, progress);
    } catch (SkerryException e) {
      if (!UNREACHABLE.contains(e.errorCode())) {
        throw e;
      }
      // The share stays listed, so that somebody who can reach the directory can finish.
      return new ShareUpdate(0, 0, List.of(), 0, 1);
    }
    if (update.unreadable() == 0) {
      set(directory, SetShareRequest.newBuilder().setShare(share));
    }
    return update;
  }

  private static ShareRef reference(String namespace, long inode, String grantee) {
    return ShareRef.newBuilder()
        .setNamespace(namespace)
        .setDirectory(inode)
        .setGrantee(grantee)
        .build();
  }

  private void set(RemotePath directory, SetShareRequest.Builder request) throws SkerryException {
    calls.mutateCluster(
        directory.toString(),
        ShareServiceGrpc.getSetShareMethod(),
        id -> request.setId(id).build());
  }

  /// A tree that takes several requests is visited again until nothing changes, because an entry
  /// can move to a part that has already been visited.
  private ShareUpdate updateAcls(RemotePath directory, ShareRef share, LongConsumer progress)
      throws SkerryException {
    long visited = 0;
    long changed = 0;
    long opened = 0;
    List<String> openedPaths = new ArrayList<>();
    for (int pass = 1; ; pass++) {
      long changedBefore = changed;
      long restricted = 0;
      long unreadable = 0;
      int requests = 0;
      var request = UpdateShareAclsRequest.newBuilder().setShare(share);
      do {
        UpdateShareAclsReply reply =
            calls.mutate(
                directory,
                ShareServiceGrpc.getUpdateShareAclsMethod(),
                id -> request.setId(id).build());
        request.clearCursor().addAllCursor(reply.getCursorList());
        requests++;
        changed += reply.getChanged();
        opened += reply.getOpened();
        reply.getOpenedPathsList().stream()
            .limit(MAX_NAMED - openedPaths.size())
            .forEach(openedPaths::add);
        restricted += reply.getRestricted();
        unreadable += reply.getUnreadable();
        visited += reply.getVisited();
        progress.accept(visited);
      } while (request.getCursorCount() > 0);
      if (requests == 1 || changed == changedBefore || pass == MAX_PASSES) {
        return new ShareUpdate(changed, opened, openedPaths, restricted, unreadable);
      }
    }
  }

  @Override
  public List<ShareStatus> list(String path) throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    var request = ListSharesRequest.newBuilder().setNamespace(parsed.namespace()).build();
    String selected = parsed.isClusterRoot() ? "/" : parsed + "/";
    return calls
        .queryCluster(ShareServiceGrpc.getListSharesMethod(), request)
        .getSharesList()
        .stream()
        .filter(it ->
            it.getPath().isEmpty()
                ? parsed.names().isEmpty()
                : overlap(it.getPath() + "/", selected))
        .sorted(
            Comparator.comparing(ShareInfo::getPath)
                .thenComparing(it -> it.getShare().getGrantee()))
        .map(ShareCalls::status)
        .toList();
  }

  private static boolean overlap(String first, String second) {
    return first.startsWith(second) || second.startsWith(first);
  }

  private static ShareStatus status(ShareInfo info) {
    return new ShareStatus(
        info.getShare().getNamespace(),
        Optional.of(info.getPath()).filter(it -> !it.isEmpty()),
        info.getShare().getDirectory(),
        info.getShare().getGrantee(),
        NamespaceRole.ofNumber(info.getRole()).orElse(NamespaceRole.NONE),
        info.getGrantor());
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
  public FileStatus reapply(String path, boolean keepMask) throws SkerryException {
    RemotePath parsed = RemotePath.parseInNamespace(path);
    var request =
        ReapplySharesRequest.newBuilder().setFile(parsed.reference()).setKeepMask(keepMask);
    return calls.mutateToStatus(
        parsed, ShareServiceGrpc.getReapplySharesMethod(), id -> request.setId(id).build());
  }
}
