package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.command.fs.CloneRange;
import io.skerry.metadata.command.fs.CloneTree;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.Concatenate;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.WrappedKey;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.AllocateChunksReply;
import io.skerry.proto.rpc.AllocateChunksRequest;
import io.skerry.proto.rpc.CloneFileRequest;
import io.skerry.proto.rpc.CloneRangeRequest;
import io.skerry.proto.rpc.CloneTreeReply;
import io.skerry.proto.rpc.CloneTreeRequest;
import io.skerry.proto.rpc.CommitFileRequest;
import io.skerry.proto.rpc.ConcatenateRequest;
import io.skerry.proto.rpc.CreateFileRequest;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.FirstContent;
import io.skerry.proto.rpc.Jump;
import io.skerry.proto.rpc.OpenForWriteRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.WriteHandleReply;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/// Implements the calls that write file data: create, open for writing, chunk allocation, commit,
/// clone and concatenate.
public final class ContentCalls {
  /// Maximum number of chunks per commit. Larger files need several commits.
  private static final int MAX_COMMIT_CHUNKS = 2_048;

  private final RequestResolver access;
  private final Mutations mutations;
  private final FileCalls files;
  private final KeyRing keys;
  private final CapabilityIssuer grants;
  private final Replies replies;
  private final SecureRandom random = new SecureRandom();

  public ContentCalls(
      RequestResolver access, Mutations mutations, KeyRing keys, CapabilityIssuer grants) {
    this.access = access;
    this.mutations = mutations;
    this.files = new FileCalls(access, mutations, grants.readHandles());
    this.keys = keys;
    this.grants = grants;
    this.replies = new Replies(keys, grants);
  }

  void createFile(CreateFileRequest request, Responses.Open<WriteHandleReply> call) {
    FileCalls.Ask ask = files.resolve(request.getFile());
    CreateFile command =
        new CreateFile(
            mutations.nowNanos(),
            ask.caller(),
            ask.target(),
            RequestMapper.mode(request.getMode(), request.getUmask()),
            start(request, ask.place()));
    handle(ask, new FileCalls.Wanted(request.getId(), command), call);
  }

  private CreateFile.Start start(CreateFileRequest request, RequestResolver.Place place) {
    RequestId id = request.getId();
    if (!request.hasContent()) {
      return new CreateFile.Empty(
          keys.newFileKey(place.namespace()), demand(id, request.getChunks()));
    }
    if (request.getChunks() != 0) {
      throw RequestMapper.invalid("cannot allocate chunks when creating a file with initial data");
    }
    FirstContent content = request.getContent();
    return new CreateFile.Content(
        id.getSession(),
        content.getKey(),
        newChunks(content.getChunksList(), place),
        content.getMtimeNanos());
  }

  void openForWrite(OpenForWriteRequest request, Responses.Open<WriteHandleReply> call) {
    FileCalls.Ask ask = files.resolve(request.getFile());
    OpenForWrite command =
        new OpenForWrite(
            mutations.nowNanos(),
            ask.caller(),
            ask.target(),
            keys.newFileKey(ask.place().namespace()),
            demand(request.getId(), request.getChunks()));
    handle(ask, new FileCalls.Wanted(request.getId(), command), call);
  }

  private void handle(
      FileCalls.Ask ask, FileCalls.Wanted wanted, Responses.Open<WriteHandleReply> call) {
    files.submit(
        ask,
        wanted,
        call,
        (applied, view) ->
            replies.writeHandle(
                view,
                ask.place(),
                ask.caller(),
                applied,
                new Replies.Writer(wanted.id().getSession(), access.rows())));
  }

  void allocateChunks(AllocateChunksRequest request, Responses.Open<AllocateChunksReply> call) {
    RequestResolver.Place place = access.place(request.getNamespace());
    Caller caller = access.caller();
    boolean small = request.getSmall() || request.getKeys() > 0;
    AllocationRequest demand =
        demand(request.getId(), request.getChunks(), request.getAvoidNodesList(), small);
    Namespace namespace = place.namespace();
    List<WrappedKey> newKeys =
        Stream.generate(() -> keys.newFileKey(namespace))
            .limit(RequestMapper.chunks(request.getKeys()))
            .toList();
    AllocateChunks command = new AllocateChunks(caller, namespace.id(), demand, newKeys);
    mutations.submit(
        new Mutations.Order(place, caller, request.getId(), command),
        call,
        (applied, view) -> {
          Replies.Writer writer = new Replies.Writer(request.getId().getSession(), access.rows());
          Replies.Handout handout =
              replies.handout(view, applied.outcome().chunks(), caller, writer);
          return AllocateChunksReply.newBuilder()
              .addAllGrants(handout.grants())
              .addAllNodes(handout.nodes())
              .addAllKeys(replies.keys(view, namespace, applied.outcome().ids()))
              .setMinCopies(namespace.policy().minReplicas())
              .setInlineBytes(place.inlineRoom().maxFileBytes(view, namespace.policy()))
              .setCompression(namespace.policy().compression().number())
              .setBlockBytes(namespace.policy().blockBytes())
              .setChunkBytes(namespace.policy().chunkBytes())
              .build();
        });
  }

  void commitFile(CommitFileRequest request, Responses.Open<StatReply> call) {
    RequestResolver.Place place = access.place(request.getNamespace());
    Caller caller = access.caller();
    CommitFile command =
        new CommitFile(
            mutations.nowNanos(),
            caller,
            request.getId().getSession(),
            place.namespace().id(),
            RequestMapper.inode(request.getInode()),
            request.getKey(),
            newChunks(request.getChunksList(), place),
            where(request),
            given(request),
            request.getIfVersion());
    mutations.submit(
        new Mutations.Order(place, caller, request.getId(), command),
        call,
        (applied, view) -> {
          if (request.getCloses()) {
            place
                .replica()
                .holds()
                .closed(place.namespace().id(), command.inode(), request.getId().getSession());
          }
          if (request.getNeedsName()) {
            requireName(view, command);
          }
          return files.stat(place, applied, view).toBuilder()
              .setCommittedVersion(applied.outcome().ids().get(1))
              .build();
        });
  }

  private static void requireName(StateReader view, CommitFile command) {
    PathWalk walk = new PathWalk(view, command.caller());
    if (view.get(Inode.key(command.namespace(), command.inode())).filter(walk::named).isEmpty()) {
      throw new RpcException(ErrorCode.STALE, "the file was deleted while it was being written");
    }
  }

  private static CommitFile.Given given(CommitFileRequest request) {
    return new CommitFile.Given(
        request.hasMode()
            ? OptionalInt.of(RequestMapper.mode(request.getMode()))
            : OptionalInt.empty(),
        request.getAtimeNanos(),
        request.getMtimeNanos());
  }

  private static CommitFile.Where where(CommitFileRequest request) {
    if (request.getReplace() && request.getAppend()) {
      throw RequestMapper.invalid("a commit cannot both replace and append");
    }
    return request.getAppend()
        ? CommitFile.Where.APPENDED
        : request.getReplace() ? CommitFile.Where.INSTEAD : CommitFile.Where.OVER;
  }

  void cloneFile(CloneFileRequest request, Responses.Open<StatReply> call) {
    FileCalls.Ask ask = files.resolve(request.getSource());
    CloneFile command =
        new CloneFile(
            mutations.nowNanos(),
            ask.caller(),
            ask.target(),
            files.second(request.getTarget(), request.getSource(), ask),
            RequestMapper.mode(request.getMode(), request.getUmask()),
            keys.newFileKey(ask.place().namespace()));
    changed(ask, new FileCalls.Wanted(request.getId(), command), call);
  }

  void cloneTree(CloneTreeRequest request, Responses.Open<CloneTreeReply> call) {
    FileCalls.Ask ask = files.resolve(request.getSource());
    Namespace namespace = ask.place().namespace();
    // Generate the first key eagerly, outside the commit loop, so that a key error reaches the
    // caller.
    Iterator<WrappedKey> newKeys =
        Stream.iterate(keys.newFileKey(namespace), _ -> keys.newFileKey(namespace)).iterator();
    CloneTree command =
        new CloneTree(
            mutations.nowNanos(),
            ask.caller(),
            ask.target(),
            files.second(request.getTarget(), request.getSource(), ask),
            RequestMapper.mode(0, request.getUmask()).umask(),
            request.getKeepTimes(),
            newKeys::next);
    files.submit(
        ask,
        new FileCalls.Wanted(request.getId(), command),
        call,
        (applied, view) -> {
          List<Long> made = applied.outcome().ids();
          return CloneTreeReply.newBuilder()
              .setDirectory(files.stat(ask.place(), applied, view))
              .setFiles(made.get(2).intValue())
              .setDirectories(made.get(3).intValue())
              .setOthers(made.get(4).intValue())
              .setBytes(made.get(5))
              .build();
        });
  }

  void cloneRange(CloneRangeRequest request, Responses.Open<StatReply> call) {
    FileCalls.Ask ask = files.resolve(request.getSource());
    CloneRange command =
        new CloneRange(
            mutations.nowNanos(),
            ask.caller(),
            ask.target(),
            RequestMapper.size(request.getOffset()),
            RequestMapper.size(request.getLength()),
            files.second(request.getTarget(), request.getSource(), ask),
            RequestMapper.size(request.getTargetOffset()),
            request.getId().getSession());
    changed(ask, new FileCalls.Wanted(request.getId(), command), call);
  }

  void concatenate(ConcatenateRequest request, Responses.Open<StatReply> call) {
    FileCalls.Ask ask = files.resolve(request.getFile());
    if (request.getSourcesCount() > Concatenate.MAX_SOURCES) {
      throw RequestMapper.invalid("cannot concatenate more than " + Concatenate.MAX_SOURCES + " files at once");
    }
    List<FileTarget> sources = new ArrayList<>(request.getSourcesCount());
    for (FileRef source : request.getSourcesList()) {
      sources.add(files.second(source, request.getFile(), ask));
    }
    Concatenate command =
        new Concatenate(mutations.nowNanos(), ask.caller(), ask.target(), sources);
    changed(ask, new FileCalls.Wanted(request.getId(), command), call);
  }

  private void changed(FileCalls.Ask ask, FileCalls.Wanted wanted, Responses.Open<StatReply> call) {
    files.submit(ask, wanted, call, (applied, view) -> files.stat(ask.place(), applied, view));
  }

  public List<NewChunk> newChunks(
      List<io.skerry.proto.rpc.NewChunk> shown, RequestResolver.Place place) {
    if (shown.size() > MAX_COMMIT_CHUNKS) {
      throw RequestMapper.invalid("a commit can have at most " + MAX_COMMIT_CHUNKS + " chunks");
    }
    List<NewChunk> chunks = new ArrayList<>(shown.size());
    for (io.skerry.proto.rpc.NewChunk chunk : shown) {
      long offset = RequestMapper.size(chunk.getOffset());
      ChunkId id = RequestMapper.chunk(chunk.getChunk());
      NewChunk whole =
          chunk.getSealed().isEmpty()
              ? new NewChunk(
                  offset,
                  id,
                  chunk.getLength(),
                  grants.verified(chunk.getReceiptsList(), access.rows()))
              : new NewChunk(offset, id, chunk.getLength(), inline(chunk, place));
      chunks.add(whole.withJumps(chunk.getJumpsList().stream().map(ContentCalls::jump).toList()));
    }
    return chunks;
  }

  private static NewChunk.Jump jump(Jump shown) {
    return new NewChunk.Jump(shown.getChunkOffset(), RequestMapper.size(shown.getOffset()));
  }

  private static NewChunk.Inline inline(
      io.skerry.proto.rpc.NewChunk chunk, RequestResolver.Place place) {
    if (chunk.getReceiptsCount() > 0) {
      throw RequestMapper.invalid("a chunk cannot have both inline data and receipts");
    }
    return new NewChunk.Inline(
        chunk.getSealed().toByteArray(), chunk.getChecksum(), place.inlineRoom());
  }

  /// Builds the allocation for an open, which assumes a small file because the size is not known
  /// yet.
  private AllocationRequest demand(RequestId id, int chunks) {
    return demand(id, chunks, List.of(), /* small= */ true);
  }

  private AllocationRequest demand(RequestId id, int chunks, List<Integer> avoid, boolean small) {
    return new AllocationRequest(
        id.getSession(),
        RequestMapper.chunks(chunks),
        random.nextLong(),
        avoid,
        access.rows().mapVersion(),
        small);
  }
}
