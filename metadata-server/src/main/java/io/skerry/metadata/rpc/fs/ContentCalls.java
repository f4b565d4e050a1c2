package io.skerry.metadata.rpc.fs;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.command.fs.CloneRange;
import io.skerry.metadata.command.fs.CloneTree;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.Concatenate;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.CreateUnnamedFile;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.InlineCapacity;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.content.ContentKind;
import io.skerry.proto.rpc.AllocateChunksReply;
import io.skerry.proto.rpc.AllocateChunksRequest;
import io.skerry.proto.rpc.CloneFileRequest;
import io.skerry.proto.rpc.CloneRangeRequest;
import io.skerry.proto.rpc.CloneTreeReply;
import io.skerry.proto.rpc.CloneTreeRequest;
import io.skerry.proto.rpc.CommitFileRequest;
import io.skerry.proto.rpc.ConcatenateRequest;
import io.skerry.proto.rpc.CreateFileRequest;
import io.skerry.proto.rpc.ExtentMappingInfo;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.InitialFileData;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenForWriteRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.WriteHandleReply;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.CiphertextDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Implements the calls that write file data: create, open for writing, chunk allocation, commit,
/// clone and concatenate.
public final class ContentCalls {
  /// Maximum number of chunks per commit. Larger files need several commits.
  private static final int MAX_COMMIT_CHUNKS = 2_048;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final FileCalls files;
  private final KeyRing keys;
  private final CapabilityIssuer capabilities;
  private final Replies replies;
  private final SecureRandom random = new SecureRandom();

  public ContentCalls(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.files = new FileCalls(shared);
    this.keys = shared.keys();
    this.capabilities = shared.capabilities();
    this.replies = new Replies(keys, capabilities);
  }

  void bindTo(ServiceBuilder service) {
    service
        .async(NamespaceServiceGrpc.getCreateFileMethod(), this::createFile)
        .async(NamespaceServiceGrpc.getOpenForWriteMethod(), this::openForWrite)
        .async(NamespaceServiceGrpc.getAllocateChunksMethod(), this::allocateChunks)
        .async(NamespaceServiceGrpc.getCommitFileMethod(), this::commitFile)
        .async(NamespaceServiceGrpc.getCloneFileMethod(), this::cloneFile)
        .async(NamespaceServiceGrpc.getCloneTreeMethod(), this::cloneTree)
        .async(NamespaceServiceGrpc.getCloneRangeMethod(), this::cloneRange)
        .async(NamespaceServiceGrpc.getConcatenateMethod(), this::concatenate);
  }

  private void createFile(CreateFileRequest request, Responses.PendingCall<WriteHandleReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    long now = mutations.nowNanos();
    Mode mode = RequestMapper.mode(request.getMode(), request.getUmask());
    CreateFile.InitialData data = initialState(request, resolved.location());
    ClientCommand command;
    if (!request.getUnnamed()) {
      command = new CreateFile(now, resolved.caller(), resolved.target(), mode, data);
    } else if (data instanceof CreateFile.Empty empty) {
      command = new CreateUnnamedFile(now, resolved.caller(), resolved.target(), mode, empty);
    } else {
      throw RpcException.invalid("an unnamed file cannot have initial data");
    }
    submitForHandle(resolved, request.getId(), command, call);
  }

  private CreateFile.InitialData initialState(
      CreateFileRequest request, RequestResolver.Location location) {
    RequestId id = request.getId();
    if (!request.hasInitialData()) {
      return new CreateFile.Empty(
          keys.newFileKey(location.namespace()), allocationRequest(id, request.getChunks()));
    }
    if (request.getChunks() != 0) {
      throw RpcException.invalid("cannot allocate chunks when creating a file with initial data");
    }
    return initialData(id, request.getInitialData(), location);
  }

  CreateFile.Content initialData(
      RequestId id, InitialFileData content, RequestResolver.Location location) {
    return new CreateFile.Content(
        id.getSession(),
        content.getKey(),
        newChunks(content.getChunksList(), location),
        content.hasMtimeNanos() ? OptionalLong.of(content.getMtimeNanos()) : OptionalLong.empty(),
        content.getKeepOpen());
  }

  private void openForWrite(
      OpenForWriteRequest request, Responses.PendingCall<WriteHandleReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    OpenForWrite command =
        new OpenForWrite(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            keys.newFileKey(resolved.location().namespace()),
            allocationRequest(request.getId(), request.getChunks()));
    submitForHandle(
        resolved,
        request.getId(),
        WriteDelegationCalls.delegated(request.getId(), resolved, 0, command),
        call);
  }

  private void submitForHandle(
      FileCalls.ResolvedFile resolved,
      RequestId id,
      ClientCommand command,
      Responses.PendingCall<WriteHandleReply> call) {
    files.submit(
        resolved,
        id,
        command,
        call,
        (applied, view) ->
            replies.writeHandle(
                view,
                resolved.location(),
                resolved.caller(),
                applied,
                new Replies.Writer(id.getSession(), resolver.snapshot())));
  }

  private void allocateChunks(
      AllocateChunksRequest request, Responses.PendingCall<AllocateChunksReply> call) {
    RequestResolver.Location location = resolver.locateFiles(request.getNamespace());
    Caller caller = resolver.caller(location);
    boolean small = request.getInlineEligible() || request.getKeys() > 0;
    AllocationRequest allocation =
        allocationRequest(request.getId(), request.getChunks(), request.getAvoidNodesList(), small)
            .withInlineCount(inlineFiles(request, location));
    Namespace namespace = location.namespace();
    List<WrappedKey> newKeys =
        Stream.generate(() -> keys.newFileKey(namespace))
            .limit(RequestMapper.chunkCount(request.getKeys()))
            .toList();
    AllocateChunks command = new AllocateChunks(caller, namespace.id(), allocation, newKeys);
    mutations.submit(
        new Mutations.Mutation(location, caller, request.getId(), command),
        call,
        (applied, view) -> {
          Replies.Writer writer =
              new Replies.Writer(request.getId().getSession(), resolver.snapshot());
          Replies.ChunkGrants allocated =
              replies.allocationGrants(view, applied.outcome().chunks(), caller, writer);
          return replies.allocation(view, location, allocated, applied.outcome().ids()).build();
        });
  }

  private int inlineFiles(AllocateChunksRequest request, RequestResolver.Location location) {
    if (request.getFileBytesCount() == 0) {
      return 0;
    }
    InlineCapacity capacity = location.inlineCapacity();
    Namespace.Policy policy = location.namespace().policy();
    int limit = calls.readApplied(location.replica(), view -> capacity.maxFileBytes(view, policy));
    return (int) request.getFileBytesList().stream().filter(bytes -> bytes <= limit).count();
  }

  private void commitFile(CommitFileRequest request, Responses.PendingCall<StatReply> call) {
    RequestResolver.Location location = resolver.locateFiles(request.getNamespace());
    Caller caller = resolver.caller(location);
    CommitFile command =
        new CommitFile(
            mutations.nowNanos(),
            caller,
            request.getId().getSession(),
            location.namespace().id(),
            RequestMapper.inode(request.getInode()),
            request.getKey(),
            newChunks(request.getChunksList(), location),
            commitMode(request),
            commitAttributes(request),
            request.getIfVersion());
    mutations.submit(
        new Mutations.Mutation(location, caller, request.getId(), command),
        call,
        (applied, view) -> {
          if (request.getReleaseLease()) {
            location
                .replica()
                .openFiles()
                .closed(location.namespace().id(), command.inode(), request.getId().getSession());
          }
          if (request.getRequireLinked()) {
            requireLinked(view, command);
          }
          return files.stat(location, caller, applied, view).toBuilder()
              .setCommittedVersion(applied.outcome().ids().get(1))
              .build();
        });
  }

  private static void requireLinked(StateReader view, CommitFile command) {
    PathWalk walk = new PathWalk(view, command.caller());
    if (view.get(Inode.key(command.namespace(), command.inode()))
        .filter(walk::hasReachableLink)
        .isEmpty()) {
      throw RpcException.stale("the file was deleted while it was being written");
    }
  }

  private static CommitFile.Attributes commitAttributes(CommitFileRequest request) {
    return new CommitFile.Attributes(
        request.hasMode()
            ? OptionalInt.of(RequestMapper.mode(request.getMode()))
            : OptionalInt.empty(),
        request.hasAtimeNanos() ? OptionalLong.of(request.getAtimeNanos()) : OptionalLong.empty(),
        request.hasMtimeNanos() ? OptionalLong.of(request.getMtimeNanos()) : OptionalLong.empty(),
        request.getKeepMtime());
  }

  private static CommitFile.WriteMode commitMode(CommitFileRequest request) {
    if (request.getReplace() && request.getAppend()) {
      throw RpcException.invalid("a commit cannot both replace and append");
    }
    return request.getAppend()
        ? CommitFile.WriteMode.APPEND
        : request.getReplace() ? CommitFile.WriteMode.REPLACE : CommitFile.WriteMode.OVERWRITE;
  }

  private void cloneFile(CloneFileRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getSource());
    CloneFile command =
        new CloneFile(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            files.resolveSecond(request.getTarget(), request.getSource(), resolved),
            RequestMapper.mode(request.getMode(), request.getUmask()),
            keys.newFileKey(resolved.location().namespace()));
    files.submitForStat(resolved, request.getId(), command, call);
  }

  private void cloneTree(CloneTreeRequest request, Responses.PendingCall<CloneTreeReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getSource());
    Namespace namespace = resolved.location().namespace();
    // Generate the first key eagerly, outside the commit loop, so that a key error reaches the
    // caller.
    Iterator<WrappedKey> newKeys =
        Stream.iterate(keys.newFileKey(namespace), _ -> keys.newFileKey(namespace)).iterator();
    CloneTree command =
        new CloneTree(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            files.resolveSecond(request.getTarget(), request.getSource(), resolved),
            RequestMapper.mode(0, request.getUmask()).umask(),
            request.getExact(),
            newKeys::next);
    files.submit(
        resolved,
        request.getId(),
        command,
        call,
        (applied, view) -> {
          List<Long> results = applied.outcome().ids();
          return CloneTreeReply.newBuilder()
              .setDirectory(files.stat(resolved.location(), resolved.caller(), applied, view))
              .setFiles(results.get(2).intValue())
              .setDirectories(results.get(3).intValue())
              .setOthers(results.get(4).intValue())
              .setBytes(results.get(5))
              .build();
        });
  }

  private void cloneRange(CloneRangeRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getSource());
    CloneRange command =
        new CloneRange(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            RequestMapper.size(request.getOffset()),
            RequestMapper.size(request.getLength()),
            files.resolveSecond(request.getTarget(), request.getSource(), resolved),
            RequestMapper.size(request.getTargetOffset()),
            request.getId().getSession());
    files.submitForStat(resolved, request.getId(), command, call);
  }

  private void concatenate(ConcatenateRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    if (request.getSourcesCount() > Concatenate.MAX_SOURCES) {
      throw RpcException.invalid(
          "cannot concatenate more than " + Concatenate.MAX_SOURCES + " files at once");
    }
    List<FileTarget> sources = new ArrayList<>(request.getSourcesCount());
    for (FileRef source : request.getSourcesList()) {
      sources.add(files.resolveSecond(source, request.getFile(), resolved));
    }
    Concatenate command =
        new Concatenate(mutations.nowNanos(), resolved.caller(), resolved.target(), sources);
    files.submitForStat(resolved, request.getId(), command, call);
  }

  public List<NewChunk> newChunks(
      List<io.skerry.proto.rpc.NewChunk> messages, RequestResolver.Location location) {
    if (messages.size() > MAX_COMMIT_CHUNKS) {
      throw RpcException.invalid("a commit can have at most " + MAX_COMMIT_CHUNKS + " chunks");
    }
    List<NewChunk> chunks = new ArrayList<>(messages.size());
    for (io.skerry.proto.rpc.NewChunk chunk : messages) {
      long offset = RequestMapper.size(chunk.getOffset());
      ChunkId id = RequestMapper.chunk(chunk.getChunk());
      NewChunk decoded =
          chunk.getCiphertext().isEmpty()
              ? new NewChunk(
                  offset,
                  id,
                  chunk.getLength(),
                  capabilities.verifyReceipts(chunk.getReceiptsList(), resolver.snapshot()))
              : new NewChunk(offset, id, chunk.getLength(), inline(chunk, location));
      chunks.add(
          decoded
              .withSaltAndDigest(salt(chunk), digest(chunk))
              .withStoredBytes(chunk.getStoredBytes())
              .withContentKind(ContentKind.ofNumber(chunk.getContentKind()))
              .withMappings(
                  chunk.getMappingsList().stream().map(ContentCalls::extentMapping).toList()));
    }
    return chunks;
  }

  private static ChunkSalt salt(io.skerry.proto.rpc.NewChunk chunk) {
    return ChunkSalt.fromBytes(nonZero(chunk.getSalt(), ChunkSalt.BYTES, "salt"));
  }

  private static CiphertextDigest digest(io.skerry.proto.rpc.NewChunk chunk) {
    return chunk.getCiphertext().isEmpty()
        ? CiphertextDigest.fromBytes(
            nonZero(chunk.getCiphertextDigest(), CiphertextDigest.BYTES, "digest"))
        : CiphertextDigest.NONE;
  }

  private static byte[] nonZero(ByteString field, int length, String name) {
    byte[] bytes = field.toByteArray();
    if (bytes.length != length || Arrays.equals(bytes, new byte[length])) {
      throw RpcException.invalid("a chunk needs a nonzero " + name + " of " + length + " bytes");
    }
    return bytes;
  }

  private static NewChunk.ExtentMapping extentMapping(ExtentMappingInfo message) {
    return new NewChunk.ExtentMapping(
        message.getChunkOffset(), RequestMapper.size(message.getOffset()));
  }

  private static NewChunk.Inline inline(
      io.skerry.proto.rpc.NewChunk chunk, RequestResolver.Location location) {
    if (chunk.getReceiptsCount() > 0) {
      throw RpcException.invalid("a chunk cannot have both inline data and receipts");
    }
    return new NewChunk.Inline(
        chunk.getCiphertext().toByteArray(), chunk.getChecksum(), location.inlineCapacity());
  }

  /// Builds the allocation for an open, which assumes a small file because the size is not known
  /// yet.
  AllocationRequest allocationRequest(RequestId id, int chunks) {
    return allocationRequest(id, chunks, List.of(), /* small= */ true);
  }

  private AllocationRequest allocationRequest(
      RequestId id, int chunks, List<Integer> avoid, boolean small) {
    return new AllocationRequest(
        id.getSession(),
        RequestMapper.chunkCount(chunks),
        random.nextLong(),
        avoid,
        resolver.snapshot().topology().mapVersion(),
        small);
  }
}
