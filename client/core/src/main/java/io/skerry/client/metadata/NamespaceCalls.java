package io.skerry.client.metadata;

import io.skerry.client.ContentLocation;
import io.skerry.client.FileStatus;
import io.skerry.client.KeptStatus;
import io.skerry.client.Links;
import io.skerry.client.SkerryException;
import io.skerry.client.SpaceStatus;
import io.skerry.client.TreeUsage;
import io.skerry.proto.rpc.ConcatenateRequest;
import io.skerry.proto.rpc.DeleteTreeRequest;
import io.skerry.proto.rpc.Entry;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.MakeDirectoryRequest;
import io.skerry.proto.rpc.MakeLinkRequest;
import io.skerry.proto.rpc.MakeNodeRequest;
import io.skerry.proto.rpc.MakeSymbolicLinkRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.PunchHoleRequest;
import io.skerry.proto.rpc.RemoveDirectoryRequest;
import io.skerry.proto.rpc.RenameRequest;
import io.skerry.proto.rpc.SetAttributesRequest;
import io.skerry.proto.rpc.StatFileSystemReply;
import io.skerry.proto.rpc.StatFileSystemRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.rpc.SumTreeReply;
import io.skerry.proto.rpc.SumTreeRequest;
import io.skerry.proto.rpc.TruncateRequest;
import io.skerry.proto.rpc.UnlinkRequest;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Everything about names and attributes; the content of files is the business of `client.data`.
public final class NamespaceCalls {
  /// Entries of a page; some 100 bytes each.
  private static final int PAGE = 4_000;

  private static final int LOCATED_PAGE = 1_000;

  private final MetadataCalls calls;

  public NamespaceCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  /// One page of a directory.
  ///
  /// @param last name to continue after
  /// @param locations of contents, by name, as far as they were asked for and told
  public record Page(
      List<FileStatus> entries,
      boolean more,
      String last,
      Map<String, List<ContentLocation>> locations) {
    public Page(List<FileStatus> entries, boolean more, String last) {
      this(entries, more, last, Map.of());
    }
  }

  public FileStatus stat(RemotePath path) throws SkerryException {
    return stat(path, Links.KEEP);
  }

  public FileStatus stat(RemotePath path, Links links) throws SkerryException {
    return stat(path, links, 0);
  }

  /// @param rights without which it is refused: read 4, write 2, execute 1
  public FileStatus stat(RemotePath path, Links links, int rights) throws SkerryException {
    StatRequest request =
        StatRequest.newBuilder().setFile(path.reference(links)).setRights(rights).build();
    StatReply reply = calls.query(path, Cacheable.STAT, request);
    return StatusTranslation.status(path, reply.getAttributes());
  }

  /// With how long somebody else may give it again.
  public KeptStatus kept(RemotePath path) throws SkerryException {
    return kept(path, Cacheable.STAT);
  }

  /// The same for who only goes on from there: of a directory times and counts may be out of date,
  /// and then it holds no longer than now.
  public KeptStatus place(RemotePath path) throws SkerryException {
    return kept(path, Cacheable.PLACE);
  }

  private KeptStatus kept(RemotePath path, Cacheable<StatRequest, StatReply> kind)
      throws SkerryException {
    StatRequest request = StatRequest.newBuilder().setFile(path.reference(Links.KEEP)).build();
    StatReply reply = calls.query(path, kind, request);
    return new KeptStatus(
        StatusTranslation.status(path, reply.getAttributes()),
        calls.keptUntilNanos(path, request, reply));
  }

  public Page list(RemotePath directory, String after) throws SkerryException {
    return list(directory, after, /* namesOnly= */ false);
  }

  /// A page whose entries have of their attributes only number and kind.
  public Page names(RemotePath directory, String after) throws SkerryException {
    return list(directory, after, /* namesOnly= */ true);
  }

  /// A page that says where contents are, too; never from memory.
  public Page located(RemotePath directory, String after) throws SkerryException {
    ListRequest request = listing(directory, after).setLimit(LOCATED_PAGE).setLocated(true).build();
    return page(directory, after, calls.query(directory, Cacheable.LIST.method(), request));
  }

  private Page list(RemotePath directory, String after, boolean namesOnly) throws SkerryException {
    ListRequest request = listing(directory, after).setLimit(PAGE).setNamesOnly(namesOnly).build();
    return page(directory, after, calls.query(directory, Cacheable.LIST, request));
  }

  static ListRequest.Builder listing(RemotePath directory, String after) {
    return ListRequest.newBuilder().setDirectory(directory.reference(Links.FOLLOW)).setAfter(after);
  }

  private static Page page(RemotePath directory, String after, ListReply reply) {
    List<FileStatus> entries = new ArrayList<>(reply.getEntriesCount());
    String prefix = directory + "/";
    String last = after;
    for (Entry entry : reply.getEntriesList()) {
      last = entry.getName();
      entries.add(StatusTranslation.status(prefix.concat(last), last, entry.getAttributes()));
    }
    return new Page(
        entries, reply.getMore() && !entries.isEmpty(), last, ListedLocations.of(reply));
  }

  public FileStatus makeDirectory(RemotePath path, int mode, int umask) throws SkerryException {
    StatReply reply =
        calls.mutate(
            path,
            NamespaceServiceGrpc.getMakeDirectoryMethod(),
            id ->
                MakeDirectoryRequest.newBuilder()
                    .setId(id)
                    .setDirectory(path.reference())
                    .setMode(mode)
                    .setUmask(umask)
                    .build());
    return StatusTranslation.status(path, reply.getAttributes());
  }

  public FileStatus symbolicLink(RemotePath link, String target) throws SkerryException {
    StatReply reply =
        calls.mutate(
            link,
            NamespaceServiceGrpc.getMakeSymbolicLinkMethod(),
            id ->
                MakeSymbolicLinkRequest.newBuilder()
                    .setId(id)
                    .setLink(link.reference())
                    .setTarget(target)
                    .build());
    return StatusTranslation.status(link, reply.getAttributes());
  }

  public FileStatus link(RemotePath existing, RemotePath link, Links links) throws SkerryException {
    StatReply reply =
        calls.mutate(
            existing,
            () -> link + " -> " + existing,
            NamespaceServiceGrpc.getMakeLinkMethod(),
            id ->
                MakeLinkRequest.newBuilder()
                    .setId(id)
                    .setExisting(existing.reference(links))
                    .setLink(link.reference())
                    .build());
    return StatusTranslation.status(link, reply.getAttributes());
  }

  /// @param device of a device, major << 32 | minor
  public FileStatus node(RemotePath path, FileType type, int mode, int umask, long device)
      throws SkerryException {
    StatReply reply =
        calls.mutate(
            path,
            NamespaceServiceGrpc.getMakeNodeMethod(),
            id ->
                MakeNodeRequest.newBuilder()
                    .setId(id)
                    .setFile(path.reference())
                    .setTypeValue(type.number())
                    .setMode(mode)
                    .setUmask(umask)
                    .setDevice(device)
                    .build());
    return StatusTranslation.status(path, reply.getAttributes());
  }

  public void rename(RemotePath source, RemotePath target, boolean replace) throws SkerryException {
    rename(source, target, RenameRequest.newBuilder().setNoReplace(!replace));
  }

  public void exchange(RemotePath one, RemotePath other) throws SkerryException {
    rename(one, other, RenameRequest.newBuilder().setExchange(true));
  }

  private void rename(RemotePath source, RemotePath target, RenameRequest.Builder request)
      throws SkerryException {
    RenameRequest template =
        request.setSource(source.reference()).setTarget(target.reference()).build();
    calls.mutate(
        source,
        () -> source + " -> " + target,
        NamespaceServiceGrpc.getRenameMethod(),
        id -> template.toBuilder().setId(id).build());
  }

  public void unlink(RemotePath path) throws SkerryException {
    calls.mutate(
        path,
        NamespaceServiceGrpc.getUnlinkMethod(),
        id -> UnlinkRequest.newBuilder().setId(id).setFile(path.reference()).build());
  }

  public void removeDirectory(RemotePath path) throws SkerryException {
    calls.mutate(
        path,
        NamespaceServiceGrpc.getRemoveDirectoryMethod(),
        id -> RemoveDirectoryRequest.newBuilder().setId(id).setDirectory(path.reference()).build());
  }

  /// @param forGood past the trash
  public void deleteTree(RemotePath path, boolean forGood) throws SkerryException {
    calls.mutate(
        path,
        NamespaceServiceGrpc.getDeleteTreeMethod(),
        id ->
            DeleteTreeRequest.newBuilder()
                .setId(id)
                .setTree(path.reference())
                .setForGood(forGood)
                .build());
  }

  public FileStatus truncate(RemotePath path, long size) throws SkerryException {
    return ManyExtents.truncate(
        size, part -> cut(path, part), () -> stat(path, Links.FOLLOW).size());
  }

  private FileStatus cut(RemotePath path, long size) throws SkerryException {
    StatReply reply =
        calls.mutate(
            path,
            NamespaceServiceGrpc.getTruncateMethod(),
            id ->
                TruncateRequest.newBuilder()
                    .setId(id)
                    .setFile(path.reference(Links.FOLLOW))
                    .setSize(size)
                    .build());
    return StatusTranslation.status(path, reply.getAttributes());
  }

  public FileStatus punch(RemotePath path, long offset, long length) throws SkerryException {
    return ManyExtents.punch(
        offset,
        length,
        (from, part) -> hole(path, PunchHoleRequest.newBuilder().setOffset(from).setLength(part)));
  }

  public FileStatus extend(RemotePath path, long size) throws SkerryException {
    return hole(path, PunchHoleRequest.newBuilder().setOffset(size).setExtend(true));
  }

  private FileStatus hole(RemotePath path, PunchHoleRequest.Builder request)
      throws SkerryException {
    PunchHoleRequest template = request.setFile(path.reference(Links.FOLLOW)).build();
    StatReply reply =
        calls.mutate(
            path,
            NamespaceServiceGrpc.getPunchHoleMethod(),
            id -> template.toBuilder().setId(id).build());
    return StatusTranslation.status(path, reply.getAttributes());
  }

  public FileStatus concatenate(RemotePath path, List<RemotePath> sources) throws SkerryException {
    ConcatenateRequest.Builder request =
        ConcatenateRequest.newBuilder().setFile(path.reference(Links.FOLLOW));
    sources.forEach(source -> request.addSources(source.reference()));
    ConcatenateRequest template = request.build();
    StatReply reply =
        calls.mutate(
            path,
            NamespaceServiceGrpc.getConcatenateMethod(),
            id -> template.toBuilder().setId(id).build());
    return StatusTranslation.status(path, reply.getAttributes());
  }

  public FileStatus setMode(RemotePath path, int mode) throws SkerryException {
    return set(path, Links.FOLLOW, SetAttributesRequest.newBuilder().setMode(mode));
  }

  public FileStatus setOwner(
      RemotePath path, Optional<String> owner, Optional<String> group, Links links)
      throws SkerryException {
    SetAttributesRequest.Builder request = SetAttributesRequest.newBuilder();
    owner.ifPresent(request::setOwner);
    group.ifPresent(request::setGroup);
    return set(path, links, request);
  }

  public FileStatus setTimes(
      RemotePath path, Optional<Instant> atime, Optional<Instant> mtime, Links links)
      throws SkerryException {
    SetAttributesRequest.Builder request = SetAttributesRequest.newBuilder();
    atime.map(StatusTranslation::nanos).ifPresent(request::setAtimeNanos);
    mtime.map(StatusTranslation::nanos).ifPresent(request::setMtimeNanos);
    return set(path, links, request);
  }

  public FileStatus touch(RemotePath path) throws SkerryException {
    return set(
        path, Links.FOLLOW, SetAttributesRequest.newBuilder().setAtimeNow(true).setMtimeNow(true));
  }

  private FileStatus set(RemotePath path, Links links, SetAttributesRequest.Builder request)
      throws SkerryException {
    SetAttributesRequest template = request.setFile(path.reference(links)).build();
    StatReply reply =
        calls.mutate(
            path,
            NamespaceServiceGrpc.getSetAttributesMethod(),
            id -> template.toBuilder().setId(id).build());
    return StatusTranslation.status(path, reply.getAttributes());
  }

  public TreeUsage usage(RemotePath tree, Links links) throws SkerryException {
    SumTreeRequest.Builder request = SumTreeRequest.newBuilder().setTree(tree.reference(links));
    TreeUsage sum = new TreeUsage(0, 0, 0, 0);
    SumTreeReply reply;
    do {
      reply = calls.query(tree, NamespaceServiceGrpc.getSumTreeMethod(), request.build());
      sum =
          new TreeUsage(
              sum.files() + reply.getFiles(),
              sum.directories() + reply.getDirectories(),
              sum.bytes() + reply.getBytes(),
              sum.closed() + reply.getClosed());
      request.clearCounted().addAllCounted(reply.getCountedList());
    } while (reply.getCountedCount() > 0);
    return sum;
  }

  public SpaceStatus space(RemotePath path) throws SkerryException {
    StatFileSystemRequest.Builder request =
        StatFileSystemRequest.newBuilder().setNamespace(path.namespace());
    if (!path.isNamespaceRoot()) {
      request.setBelow(path.reference(Links.FOLLOW));
    }
    StatFileSystemReply reply =
        calls.query(path, NamespaceServiceGrpc.getStatFileSystemMethod(), request.build());
    return new SpaceStatus(
        reply.getCapacityBytes(),
        reply.getFreeBytes(),
        reply.getCopies(),
        reply.getInodes(),
        reply.getUsedBytes(),
        reply.getQuotaBytes(),
        reply.getQuotaInodes());
  }

  /// "/" as a directory of this many namespaces.
  public FileStatus top(int namespaces) {
    return StatusTranslation.top(namespaces);
  }
}
