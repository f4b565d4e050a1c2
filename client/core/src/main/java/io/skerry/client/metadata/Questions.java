package io.skerry.client.metadata;

import com.google.protobuf.Message;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Under what answers about a file are kept.
final class Questions {
  private Questions() {}

  static Message stat(FileRef file) {
    return StatRequest.newBuilder().setFile(file).build();
  }

  /// The usual questions about a name, first those that do not follow a symbolic link.
  static List<Message> about(FileRef file) {
    FileRef followed = file.toBuilder().setFollow(true).build();
    return List.of(
        stat(file), file, stat(followed), OpenFileRequest.newBuilder().setFile(followed).build());
  }

  /// The inode that the answer to one of these has found.
  static Optional<Long> inode(Message answer) {
    if (answer instanceof OpenFileReply opened) {
      return Optional.of(opened.getAttributes().getInode());
    }
    return answer instanceof StatReply found && !found.getAbsent()
        ? Optional.of(found.getAttributes().getInode())
        : Optional.empty();
  }

  /// Which names there are beside a file; empty for one that is not named by a name.
  static Optional<Message> siblings(FileRef file) {
    if (file.getNamesCount() == 0) {
      return Optional.empty();
    }
    FileRef.Builder directory =
        FileRef.newBuilder()
            .setNamespace(file.getNamespace())
            .setBase(file.getBase())
            .addAllNames(file.getNamesList().subList(0, file.getNamesCount() - 1));
    return Optional.of(StatRequest.newBuilder().setFile(directory).setSiblings(true).build());
  }

  static Name name(FileRef file) {
    return new Name(file.getNames(file.getNamesCount() - 1));
  }
}
