package io.skerry.client.internal.cache;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.path.StartInode;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.FileType;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Builds, hashes and matches the requests that serve as metadata cache keys.
final class CacheKeys {
  /// 2^64 divided by the golden ratio (Knuth's multiplicative hashing).
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  private CacheKeys() {}

  /// Returns a hash shared by the stat, lookup, open and sibling requests for one file. Protobuf's
  /// own hash is unsuitable: paths such as t1/f20 and t2/f10 collide.
  static int fileHash(Message request) {
    FileRef file = file(request);
    return file == null
        ? request.hashCode()
        : fileHash(file.getBase(), file.getHandle(), file.getNamesList());
  }

  /// Returns the hash of the requests for a path.
  static int fileHash(RemotePath path) {
    Optional<StartInode> start = path.start();
    boolean usesHandle = start.isPresent() && path.names().isEmpty();
    return fileHash(
        start.isPresent() ? start.get().inode() : 0,
        usesHandle ? start.get().handle() : ByteString.EMPTY,
        path.names());
  }

  private static int fileHash(long base, ByteString handle, List<String> names) {
    long hash = (base * GOLDEN + handle.hashCode()) * GOLDEN;
    for (int i = 0; i < names.size(); i++) {
      hash = (hash + names.get(i).hashCode()) * GOLDEN;
    }
    return (int) (hash >>> Integer.SIZE);
  }

  private static @Nullable FileRef file(Message request) {
    if (request instanceof StatRequest stat) {
      return stat.getFile();
    }
    if (request instanceof OpenFileRequest open) {
      return open.getFromOffset() == 0 ? open.getFile() : null;
    }
    return request instanceof FileRef ref ? ref : null;
  }

  /// Returns whether the request may follow a final symbolic link.
  static boolean followsLink(Message request) {
    FileRef file = file(request);
    return file == null || file.getFollow();
  }

  /// Returns whether the response to `request` also satisfies `other`. The follow flag is
  /// irrelevant if the file is not a symbolic link.
  static boolean satisfies(Message request, Message response, Message other) {
    if (request instanceof StatRequest stat
        && !followsLink(stat)
        && followsLink(other)
        && response instanceof StatReply reply
        && reply.hasAttributes()
        && reply.getAttributes().getType() != FileType.SYMBOLIC_LINK) {
      return stat.toBuilder()
          .setFile(stat.getFile().toBuilder().setFollow(true))
          .build()
          .equals(other);
    }
    return request.equals(other);
  }

  /// Returns the inode ID in a response, if any.
  static Optional<Long> inode(Message response) {
    if (response instanceof OpenFileReply opened) {
      return Optional.of(opened.getAttributes().getInode());
    }
    return response instanceof StatReply reply && !reply.getAbsent()
        ? Optional.of(reply.getAttributes().getInode())
        : Optional.empty();
  }

  /// Returns the cache key for the names in a file's directory; empty for a reference by inode
  /// alone.
  static Optional<Message> siblingsKey(FileRef file) {
    if (file.getNamesCount() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        StatRequest.newBuilder().setFile(parent(file)).setIncludeSiblings(true).build());
  }

  /// Returns the parent of a reference that has at least one name.
  static FileRef parent(FileRef file) {
    return FileRef.newBuilder()
        .setNamespace(file.getNamespace())
        .setBase(file.getBase())
        .addAllNames(file.getNamesList().subList(0, file.getNamesCount() - 1))
        .build();
  }

  static Name name(FileRef file) {
    return new Name(file.getNames(file.getNamesCount() - 1));
  }
}
