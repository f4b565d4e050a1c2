package io.skerry.client.metadata;

import com.google.protobuf.Message;
import io.skerry.client.KeptFiles;
import io.skerry.client.KeptStatus;
import io.skerry.client.SkerryException;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Looks into the client's memory, and asks for what is to be there when it is needed.
public final class KeptCalls {
  private final Optional<Delegations> memory;
  private final Asker asker;
  private final Sessions sessions;

  KeptCalls(Optional<Delegations> memory, Asker asker, Sessions sessions) {
    this.memory = memory;
    this.asker = asker;
    this.sessions = sessions;
  }

  /// A file that the service holds.
  ///
  /// @param current whether the service would answer the same at this moment
  public record Opened(OpenFileReply reply, BooleanSupplier current, Runnable forget) {}

  public boolean far(RemotePath path) {
    return memory.filter(kept -> kept.far(path.namespace(), asker)).isPresent();
  }

  /// Only what is delegated, never an answer of some age.
  public Optional<KeptFiles.Remembered> stat(RemotePath path) {
    StatRequest request = StatRequest.newBuilder().setFile(path.reference()).build();
    Optional<KeptAnswers.Lent> lent =
        memory.flatMap(kept -> kept.lend(path.namespace(), asker, request));
    if (lent.isEmpty()
        || !(lent.get().answer() instanceof StatReply reply)
        || reply.getAbsent()
        || path.pinned()) {
      return Optional.empty();
    }
    return Optional.of(
        new KeptFiles.Remembered(
            new KeptStatus(
                StatusTranslation.status(path, reply.getAttributes()), lent.get().untilNanos()),
            reply.getAttributes().getNoExtendedAttributes(),
            lent.get().marks()));
  }

  /// Only what is delegated, too.
  public Optional<KeptFiles.Place> place(RemotePath path) {
    FileRef file = path.reference();
    return place(path, file).or(() -> place(path, StatRequest.newBuilder().setFile(file).build()));
  }

  private Optional<KeptFiles.Place> place(RemotePath path, Message question) {
    Optional<KeptAnswers.Lent> lent =
        memory.flatMap(kept -> kept.lend(path.namespace(), asker, question));
    if (lent.isEmpty() || !(lent.get().answer() instanceof StatReply reply) || reply.getAbsent()) {
      return Optional.empty();
    }
    long inode = reply.getAttributes().getInode();
    // Names that come in a directory touch its inode. Only a name from a listing needs that mark.
    List<Long> marks =
        lent.get().marks().stream().filter(it -> it != inode || !reply.hasDelegated()).toList();
    return Optional.of(new KeptFiles.Place(inode, marks, lent.get().untilNanos()));
  }

  /// Does nothing if there is no memory.
  public void list(RemotePath directory, String after, int count) throws SkerryException {
    if (memory.isPresent()) {
      ListRequest request = NamespaceCalls.listing(directory, after).setLimit(count).build();
      try {
        var unused = memory.get().askAnew(directory.namespace(), asker, Cacheable.LIST, request);
      } catch (CallFailedException e) {
        throw e.about(directory.toString());
      }
    }
  }

  /// Empty if there is no memory.
  public Optional<Opened> open(RemotePath path) throws SkerryException {
    if (memory.isEmpty()) {
      return Optional.empty();
    }
    try {
      long session = sessions.current(path.namespace()).id();
      OpenFileRequest request =
          OpenFileRequest.newBuilder().setFile(path.reference()).setSession(session).build();
      OpenFileReply reply = memory.get().askAnew(path.namespace(), asker, Cacheable.OPEN, request);
      return Optional.of(
          new Opened(
              reply,
              () -> untilNanos(path, request, reply) - System.nanoTime() > 0,
              () -> memory.get().forget(path.namespace(), asker, request)));
    } catch (CallFailedException e) {
      throw e.about(path.toString());
    }
  }

  private long untilNanos(RemotePath path, Message question, Message answer) {
    return memory.orElseThrow().keptUntilNanos(path.namespace(), asker, question, answer);
  }
}
