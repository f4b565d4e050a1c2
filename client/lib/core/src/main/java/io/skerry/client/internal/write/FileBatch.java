package io.skerry.client.internal.write;

import io.skerry.client.CreateOutcome;
import io.skerry.client.NewEntry;
import io.skerry.client.Timestamps;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.ContentCalls;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.content.WriteHandle;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.namespace.BatchSender;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.storage.ChunkUpload;
import io.skerry.client.internal.storage.Failures;
import io.skerry.client.internal.time.Backoff;
import io.skerry.client.spi.WriteDelegation;
import io.skerry.proto.rpc.AllocateChunksRequest;
import io.skerry.proto.rpc.BatchEntry;
import io.skerry.proto.rpc.ChunkReservationInfo;
import io.skerry.proto.rpc.InitialFileData;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Creates many entries on the calling thread (ADR 0016). Each group of entries takes one
/// allocation, overlapping uploads of the files that are not inline, and a few batch requests.
public final class FileBatch {
  private static final int MAX_STREAMS = 32;
  private static final long MAX_BACKOFF_MILLIS = 1_500;

  /// Limits a group, so that its grants are used soon after they are issued.
  private static final long MAX_GROUP_BYTES = 16 << 20;

  /// The fraction of client memory for uploads in flight, which hold plaintext and ciphertext.
  private static final int MEMORY_DIVISOR = 8;

  private final DataContext context;
  private final BatchSender sender;
  private final BooleanSupplier persistent;
  private final CreateOutcome[] outcomes;

  /// By namespace. Later files fail immediately instead of each waiting for a timeout.
  private final Map<String, SkerryException> allocationFailures = new HashMap<>();

  private final Map<String, SkerryException> uploadFailures = new HashMap<>();

  /// @param content empty unless the entry is a regular file
  private record Item(int index, RemotePath path, BatchEntry.Builder message, ByteBuffer content) {}

  private record FileItem(Item item, BatchUpload upload) {
    int bytes() {
      return item.content().remaining();
    }

    boolean isStreamed() {
      return upload.unsent().isEmpty();
    }
  }

  private interface ItemSource {
    Item get(int index) throws SkerryException;
  }

  private FileBatch(
      DataContext context, MetadataCalls calls, int entries, BooleanSupplier persistent) {
    this.context = context;
    this.persistent = persistent;
    this.sender = new BatchSender(calls, this::isRepeated);
    this.outcomes = new CreateOutcome[entries];
  }

  /// Waits until every entry is durable or has failed.
  public static List<CreateOutcome> create(
      DataContext context, MetadataCalls calls, List<NewEntry> entries) {
    return new FileBatch(context, calls, entries.size(), () -> false)
        .apply(i -> item(i, entries.get(i)));
  }

  /// Applies the changes of a write delegation in order.
  ///
  /// @param persistent whether to keep waiting for unavailable storage nodes
  static List<CreateOutcome> commit(
      DataContext context,
      MetadataCalls calls,
      List<WriteDelegation.Change> changes,
      BooleanSupplier persistent) {
    return new FileBatch(context, calls, changes.size(), persistent)
        .apply(i -> item(i, changes.get(i)));
  }

  private List<CreateOutcome> apply(ItemSource items) {
    List<Item> group = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < outcomes.length; i++) {
      try {
        Item item = items.get(i);
        if (group.size() == BatchSender.MAX_ENTRIES
            || bytes >= MAX_GROUP_BYTES
            || (!group.isEmpty()
                && !group.get(0).path().namespace().equals(item.path().namespace()))) {
          createGroup(group);
          group.clear();
          bytes = 0;
        }
        sender.requireUsable(item.path());
        group.add(item);
        bytes += item.content().remaining();
      } catch (SkerryException e) {
        outcomes[i] = new CreateOutcome.Failed(e);
      }
    }
    createGroup(group);
    return List.of(outcomes);
  }

  private static Item item(int index, WriteDelegation.Change change) throws SkerryException {
    if (change instanceof WriteDelegation.Create create) {
      Item item = item(index, create.entry());
      String path = create.entry().path();
      item.message()
          .setInode(create.inode())
          .setCtimeNanos(Timestamps.toNanos(path, create.ctime()))
          .setDirectoryTimeNanos(Timestamps.toNanos(path, create.directoryTime()));
      return item;
    }
    var update = (WriteDelegation.Update) change;
    RemotePath path = RemotePath.parseBelowRoot(update.path());
    BatchEntry.Builder message =
        BatchSender.entry(path, update.attributes())
            .setCtimeNanos(Timestamps.toNanos(update.path(), update.ctime()));
    return new Item(index, path, message, ByteBuffer.allocate(0));
  }

  private static Item item(int index, NewEntry entry) throws SkerryException {
    RemotePath path = RemotePath.parseBelowRoot(entry.path());
    BatchEntry.Builder message =
        BatchSender.entry(path, entry.attributes()).setReplace(entry.replace());
    if (entry.kind() instanceof NewEntry.RegularFile file) {
      return new Item(
          index, path, message.setData(InitialFileData.getDefaultInstance()), file.content());
    } else if (entry.kind() instanceof NewEntry.Overwrite file) {
      message.setOverwrite(true).setData(InitialFileData.getDefaultInstance());
      return new Item(index, path, message, file.content());
    } else if (entry.kind() instanceof NewEntry.SymbolicLink link) {
      if (!StandardCharsets.UTF_8.newEncoder().canEncode(link.target())) {
        throw path.failure(ErrorCode.INVALID_ARGUMENT, "the link target is not valid UTF-8");
      }
      message.setTarget(link.target());
    } else if (entry.kind() instanceof NewEntry.Special special) {
      message.setSpecialValue(special.type().number()).setDevice(special.device());
    } else if (entry.kind() instanceof NewEntry.HardLink link) {
      try {
        message.setExisting(RemotePath.parseInNamespace(link.existing()).reference());
      } catch (SkerryException e) {
        throw path.failure(e.errorCode(), "cannot link to " + e.getMessage(), e);
      }
    } else {
      message.setDirectory(true);
    }
    return new Item(index, path, message, ByteBuffer.allocate(0));
  }

  private void createGroup(List<Item> group) {
    Backoff backoff = new Backoff(MAX_BACKOFF_MILLIS);
    boolean allowInline = true;
    List<Item> remaining = group;
    while (true) {
      attempt(remaining, allowInline);
      remaining = remaining.stream().filter(it -> repeatedFailure(it).isPresent()).toList();
      if (remaining.isEmpty()) {
        return;
      }
      Item first = remaining.get(0);
      if (repeatedFailure(first).filter(e -> e.errorCode() == ErrorCode.NOT_INLINE).isEmpty()) {
        allocationFailures.clear();
        uploadFailures.clear();
        backoff.sleep(MetadataRouter.noDeadline());
      } else if (allowInline) {
        allowInline = false; // the policy changed or inline capacity is exhausted
      } else {
        return;
      }
      sender.resume(first.path().namespace());
      remaining.forEach(item -> outcomes[item.index()] = null);
    }
  }

  private boolean isRepeated(ErrorCode code) {
    return code == ErrorCode.NOT_INLINE || (code.needsNewUpload() && persistent.getAsBoolean());
  }

  private Optional<SkerryException> repeatedFailure(Item item) {
    return outcomes[item.index()] instanceof CreateOutcome.Failed failed
            && isRepeated(failed.failure().errorCode())
        ? Optional.of(failed.failure())
        : Optional.empty();
  }

  private void attempt(List<Item> group, boolean allowInline) {
    List<FileItem> files =
        allocate(group.stream().filter(item -> item.message().hasData()).toList(), allowInline);
    try {
      upload(files);
      // No entry may overtake one that will be repeated.
      Optional<SkerryException> blocker = Optional.empty();
      for (Item item : group) {
        try {
          if (outcomes[item.index()] != null) {
            blocker = blocker.or(() -> repeatedFailure(item));
          } else if (blocker.isPresent()) {
            fail(item, blocker.get());
          } else {
            sender.add(item.path(), item.message().build(), it -> outcomes[item.index()] = it);
          }
        } catch (SkerryException e) {
          fail(item, e);
        }
      }
      sender.flush();
    } finally {
      for (FileItem file : files) {
        file.upload().release(outcomes[file.item().index()] instanceof CreateOutcome.Created);
      }
    }
  }

  /// Allocates a key for each file and a chunk for each that is not empty, or fails them all.
  private List<FileItem> allocate(List<Item> files, boolean allowInline) {
    if (files.isEmpty()) {
      return List.of();
    }
    RemotePath first = files.get(0).path();
    List<Integer> sizes =
        files.stream().map(file -> file.content().remaining()).filter(size -> size > 0).toList();
    var request =
        AllocateChunksRequest.newBuilder()
            .setKeys(files.size())
            .setChunks(sizes.size())
            .addAllFileBytes(allowInline ? sizes : List.of())
            .addAllAvoidNodes(context.nodes().suspects());
    try {
      rethrow(allocationFailures, first);
      ContentCalls.Allocated allocated = context.calls().allocate(first, request);
      if (allocated.reply().getKeysCount() != files.size()) {
        throw SkerryException.of(ErrorCode.SESSION_LOST, first.toString());
      }
      return assign(files, allocated, allowInline ? allocated.reply().getInlineBytes() : 0);
    } catch (SkerryException e) {
      allocationFailures.put(first.namespace(), e);
      files.forEach(file -> fail(file, e));
      return List.of();
    }
  }

  private List<FileItem> assign(
      List<Item> items, ContentCalls.Allocated allocated, int inlineBytes) {
    Deque<LocatedChunk> chunks = new ArrayDeque<>(allocated.chunks());
    var assigned = new IdentityHashMap<Item, LocatedChunk>();
    for (Item item : items) {
      int size = item.content().remaining();
      if (size > 0 && !chunks.isEmpty()) {
        // The chunks without storage nodes come first.
        assigned.put(item, size <= inlineBytes ? chunks.removeFirst() : chunks.removeLast());
      }
    }
    Map<ChunkId, LocatedChunk> reserved = tryReserve(assigned, inlineBytes);
    List<FileItem> files = new ArrayList<>();
    for (Item item : items) {
      boolean inline = item.content().remaining() <= inlineBytes;
      List<LocatedChunk> initial =
          Stream.ofNullable(assigned.get(item))
              .map(it -> reserved.getOrDefault(it.chunk(), it))
              .toList();
      WriteHandle handle =
          WriteHandle.preallocated(
              allocated.reply().getKeys(files.size()), initial, allocated.reply());
      files.add(
          new FileItem(
              item, new BatchUpload(context, item.path(), handle, allocated.session(), inline)));
    }
    return files;
  }

  /// Reserves the chunks of small files with one request. If that fails, each file reserves its
  /// own.
  private Map<ChunkId, LocatedChunk> tryReserve(
      IdentityHashMap<Item, LocatedChunk> chunks, int inlineBytes) {
    List<ChunkReservationInfo> requests = new ArrayList<>();
    chunks.forEach((item, chunk) -> {
      int size = item.content().remaining();
      if (size > Math.max(inlineBytes, chunk.terms().maxBytes())
          && size <= ChunkUpload.MAX_PUT_BYTES) {
        var reserver = new ChunkReserver(context, item.path(), item.path().reference(), false);
        requests.add(reserver.request(chunk, size, size));
      }
    });
    try {
      return requests.isEmpty()
          ? Map.of()
          : context.calls().reserve(chunks.keySet().iterator().next().path(), requests).stream()
              .collect(Collectors.toMap(LocatedChunk::chunk, it -> it));
    } catch (SkerryException e) {
      return Map.of();
    }
  }

  private void upload(List<FileItem> files) {
    long maxBytes = context.budget().bytes() / MEMORY_DIVISOR;
    Deque<FileItem> inFlight = new ArrayDeque<>();
    List<ChunkUpload> unsent = new ArrayList<>();
    long bytes = 0;
    long unsentBytes = 0;
    int streams = 0;
    for (FileItem file : files) {
      run(file, () -> file.upload().start(file.item().content()));
      if (file.upload().isInline()) {
        await(file);
        continue;
      }
      inFlight.add(file);
      bytes += file.bytes();
      streams += file.isStreamed() ? 1 : 0;
      file.upload().unsent().ifPresent(unsent::add);
      unsentBytes += file.bytes();
      boolean full = bytes > maxBytes || streams >= MAX_STREAMS;
      if (full || unsentBytes >= ChunkUpload.PUT_BATCH_BYTES) {
        ChunkUpload.sendPuts(unsent);
        unsent.clear();
        unsentBytes = 0;
      }
      // Freeing half of the window lets the next files form a batch again.
      while (full && (bytes > maxBytes / 2 || streams > MAX_STREAMS / 2)) {
        FileItem oldest = inFlight.remove();
        bytes -= oldest.bytes();
        streams -= oldest.isStreamed() ? 1 : 0;
        await(oldest);
      }
    }
    ChunkUpload.sendPuts(unsent);
    inFlight.forEach(this::await);
  }

  private void await(FileItem file) {
    run(file, () -> file.item().message().setData(file.upload().await()));
  }

  private interface UploadStep {
    void run() throws SkerryException, InterruptedException;
  }

  /// Runs a step unless the file has already failed, and records its failure.
  private void run(FileItem file, UploadStep step) {
    Item item = file.item();
    if (outcomes[item.index()] != null) {
      return;
    }
    try {
      sender.requireUsable(item.path());
      rethrow(file.upload().isInline() ? allocationFailures : uploadFailures, item.path());
      step.run();
    } catch (SkerryException e) {
      // A smaller file, or one in another directory, may still fit, unless this one waited in vain.
      if (e.errorCode() != ErrorCode.QUOTA_EXCEEDED || ChunkReserver.isTimeout(e)) {
        (file.upload().isInline() ? allocationFailures : uploadFailures)
            .putIfAbsent(item.path().namespace(), e);
      }
      fail(item, e);
    } catch (InterruptedException e) {
      fail(item, Failures.interrupted(item.path(), e));
    }
  }

  private static void rethrow(Map<String, SkerryException> failures, RemotePath path)
      throws SkerryException {
    SkerryException earlier = failures.get(path.namespace());
    if (earlier != null) {
      throw earlier;
    }
  }

  private void fail(Item item, SkerryException cause) {
    outcomes[item.index()] = new CreateOutcome.Failed(BatchSender.notSent(item.path(), cause));
  }
}
