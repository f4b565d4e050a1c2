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

/// Under what answers about a file are kept.
final class CacheKeys {
  /// 2^64 by the golden ratio (Knuth's multiplicative hashing).
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  private CacheKeys() {}

  /// A hash that the usual questions about one file share: its attributes, its place, how it is
  /// opened, which names it has. That of a message would do for none of them: paths such as t1/f20
  /// and t2/f10 have the same.
  static int topic(Message question) {
    FileRef file = file(question);
    return file == null
        ? question.hashCode()
        : topic(file.getBase(), file.getHandle(), file.getNamesList());
  }

  /// The same for the file at a path.
  static int topic(RemotePath path) {
    Optional<StartInode> start = path.start();
    boolean handled = start.isPresent() && path.names().isEmpty();
    return topic(
        start.isPresent() ? start.get().inode() : 0,
        handled ? start.get().handle() : ByteString.EMPTY,
        path.names());
  }

  private static int topic(long base, ByteString handle, List<String> names) {
    long hash = (base * GOLDEN + handle.hashCode()) * GOLDEN;
    for (int i = 0; i < names.size(); i++) {
      hash = (hash + names.get(i).hashCode()) * GOLDEN;
    }
    return (int) (hash >>> Integer.SIZE);
  }

  private static @Nullable FileRef file(Message question) {
    if (question instanceof StatRequest stat) {
      return stat.getFile();
    }
    if (question instanceof OpenFileRequest open) {
      return open.getFromOffset() == 0 ? open.getFile() : null;
    }
    return question instanceof FileRef place ? place : null;
  }

  /// Whether it may be about what a symbolic link leads to.
  static boolean follows(Message question) {
    FileRef file = file(question);
    return file == null || file.getFollow();
  }

  /// Whether the answer to one question does for another. What is no symbolic link is the same for
  /// who would follow one.
  static boolean answers(Message question, Message response, Message other) {
    if (question instanceof StatRequest stat
        && !follows(stat)
        && follows(other)
        && response instanceof StatReply found
        && found.hasAttributes()
        && found.getAttributes().getType() != FileType.SYMBOLIC_LINK) {
      return stat.toBuilder()
          .setFile(stat.getFile().toBuilder().setFollow(true))
          .build()
          .equals(other);
    }
    return question.equals(other);
  }

  /// The inode that an answer has found.
  static Optional<Long> inode(Message response) {
    if (response instanceof OpenFileReply opened) {
      return Optional.of(opened.getAttributes().getInode());
    }
    return response instanceof StatReply found && !found.getAbsent()
        ? Optional.of(found.getAttributes().getInode())
        : Optional.empty();
  }

  /// Which names there are beside a file; empty for one that is not named by a name.
  static Optional<Message> siblings(FileRef file) {
    if (file.getNamesCount() == 0) {
      return Optional.empty();
    }
    return Optional.of(StatRequest.newBuilder().setFile(directory(file)).setSiblings(true).build());
  }

  /// Where a file lies that is named by a name.
  static FileRef directory(FileRef file) {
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
