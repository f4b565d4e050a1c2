package io.skerry.fuse.ops;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.HostAccount;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.PosixId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Applies a [ReadPolicy] to requests. Thread-safe.
final class ReadGuard {
  private static final int MAX_READERS = 1_000;

  private final Optional<ReadPolicy> policy;
  private final NodeTable nodes;
  private final CallerFileSystems callers;
  private final FailureLog failures;
  private final Map<FileSystem, ReadPolicy.Reader> readers = new ConcurrentHashMap<>();

  /// Fails unless what has been read from an open file so far is acceptable.
  interface Recheck {
    void run() throws SkerryException, FuseException;
  }

  ReadGuard(
      Optional<ReadPolicy> policy,
      NodeTable nodes,
      CallerFileSystems callers,
      FailureLog failures) {
    this.policy = policy;
    this.nodes = nodes;
    this.callers = callers;
    this.failures = failures;
  }

  /// Checks a file or link that the caller is about to read.
  ///
  /// @return empty unless the policy covers the entry
  /// @throws FuseException EACCES if the policy refuses it
  Optional<Recheck> check(RequestContext context, Node node) throws SkerryException, FuseException {
    if (policy.isEmpty() || nodes.parent(node).isEmpty()) {
      return Optional.empty();
    }
    if (readers.size() >= MAX_READERS) {
      readers.clear();
    }
    FileSystem files = context.files();
    ReadPolicy.Reader reader =
        readers.computeIfAbsent(files, _ -> policy.get().readerFor(files, nodes.rootPath()));
    Entry entry = new Entry(files, node);
    if (!call(entry, () -> reader.covers(entry))) {
      return Optional.empty();
    }
    long version = require(reader, entry, /* changed= */ false).version();
    return Optional.of(() -> {
      if (context.status(node).version() != version) {
        var _ = require(reader, entry, /* changed= */ true);
      }
    });
  }

  private FileStatus require(ReadPolicy.Reader reader, Entry entry, boolean changed)
      throws SkerryException, FuseException {
    FileStatus status = entry.files.stat(entry.address());
    entry.node.requireSameInode(status);
    Optional<String> refusal = call(entry, () -> reader.refusal(entry, status, changed));
    if (refusal.isPresent()) {
      failures.logRefusedRead(entry.path() + ": " + refusal.get());
      throw new FuseException(Errno.EACCES);
    }
    return status;
  }

  private interface PolicyCall<T> {
    T run() throws IOException;
  }

  private static <T> T call(Entry entry, PolicyCall<T> call) throws SkerryException {
    try {
      return call.run();
    } catch (SkerryException e) {
      throw e;
    } catch (IOException e) {
      throw SkerryException.of(ErrorCode.UNAVAILABLE, entry.path(), String.valueOf(e.getMessage()));
    }
  }

  private final class Entry implements ReadPolicy.Entry {
    private final FileSystem files;
    private final Node node;
    private final String path;
    private final List<Node> ancestry;
    private final String name;

    Entry(FileSystem files, Node node) {
      this.files = files;
      this.node = node;
      this.path = nodes.displayPath(node);
      this.ancestry = nodes.ancestry(node);
      this.name = nodes.name(node);
    }

    @Override
    public String path() {
      return path;
    }

    @Override
    public String address() {
      boolean inSnapshot = path.matches("(?s)/[^/]+/\\.snapshots/.*");
      return inSnapshot || ancestry.size() < 2
          ? path
          : nodes.path(ancestry.get(ancestry.size() - 2), name);
    }

    @Override
    public boolean isLink() {
      return node.type() == FileType.SYMBOLIC_LINK;
    }

    @Override
    public Set<String> markersAbove(int levels) {
      int index = ancestry.size() - 1 - levels;
      return index < 0 ? Set.of() : ancestry.get(index).markers();
    }

    @Override
    public int callerUid() throws SkerryException {
      boolean own = callers.isMountIdentity(files);
      OptionalInt claim = callers.impersonatedUid(files);
      return callers
          .mountFiles()
          .extension(HostAccount.Source.class)
          .list(nodes.rootPath())
          .stream()
          .filter(it ->
              !it.isGroup() && (own ? it.own() : claim.equals(OptionalInt.of(it.claimedId()))))
          .mapToInt(HostAccount::id)
          .findFirst()
          .orElse(own ? 0 : claim.orElse(PosixId.INVALID)); // The list omits uid 0.
    }
  }
}
