package io.skerry.client.metadata;

import com.google.protobuf.Message;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.Name;
import java.util.Optional;

/// Under what answers about a file are kept.
final class Questions {
  private Questions() {}

  static Message stat(FileRef file) {
    return StatRequest.newBuilder().setFile(file).build();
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
