package io.skerry.client.internal;

import static io.skerry.client.internal.path.CheckedPaths.settable;

import com.google.protobuf.Message;
import io.skerry.client.FileLocks;
import io.skerry.client.Links;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.cache.Asker;
import io.skerry.client.internal.cache.Cacheable;
import io.skerry.client.internal.cache.Delegations;
import io.skerry.client.internal.cache.KeptAnswers;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.namespace.DirectoryPage;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.namespace.StatusTranslation;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.read.ContentReader;
import io.skerry.client.internal.read.ReaderHandle;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.spi.AnswerKeeper;
import io.skerry.client.spi.KeptFiles;
import io.skerry.client.spi.KeptStatus;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import java.util.List;
import java.util.Optional;

/// Looks into the client's memory, and asks for what is to be there when it is needed.
final class KeptCalls implements KeptFiles {
  private final DataContext data;
  private final FileLocks locks;
  private final Optional<Delegations> memory;
  private final Asker asker;
  private final MetadataCalls calls;

  KeptCalls(MetadataCalls calls, DataContext data, FileLocks locks) {
    this.calls = calls;
    this.data = data;
    this.locks = locks;
    this.memory = calls.cache();
    this.asker = calls.asker();
  }

  @Override
  public boolean far(String path) throws SkerryException {
    RemotePath parsed = settable(path);
    return memory.filter(kept -> kept.far(parsed.namespace(), asker)).isPresent();
  }

  @Override
  public Optional<Remembered> stat(String path) throws SkerryException {
    RemotePath parsed = settable(path);
    StatRequest request = StatRequest.newBuilder().setFile(parsed.reference()).build();
    Optional<KeptAnswers.Lent> lent =
        memory.flatMap(kept -> kept.lend(parsed.namespace(), asker, request));
    if (lent.isEmpty()
        || !(lent.get().answer() instanceof StatReply reply)
        || reply.getAbsent()
        || parsed.pinned()) {
      return Optional.empty();
    }
    return Optional.of(
        new Remembered(
            new KeptStatus(
                StatusTranslation.status(parsed, reply.getAttributes()), lent.get().untilNanos()),
            reply.getAttributes().getNoExtendedAttributes(),
            lent.get().marks()));
  }

  @Override
  public Optional<Place> place(String path) throws SkerryException {
    RemotePath parsed = settable(path);
    FileRef file = parsed.reference();
    return place(parsed, file)
        .or(() -> place(parsed, StatRequest.newBuilder().setFile(file).build()));
  }

  private Optional<Place> place(RemotePath path, Message question) {
    Optional<KeptAnswers.Lent> lent =
        memory.flatMap(kept -> kept.lend(path.namespace(), asker, question));
    if (lent.isEmpty() || !(lent.get().answer() instanceof StatReply reply) || reply.getAbsent()) {
      return Optional.empty();
    }
    long inode = reply.getAttributes().getInode();
    // Names that come in a directory touch its inode. Only a name from a listing needs that mark.
    List<Long> marks =
        lent.get().marks().stream().filter(it -> it != inode || !reply.hasDelegated()).toList();
    return Optional.of(new Place(inode, marks, lent.get().untilNanos()));
  }

  @Override
  public void listAhead(String directory, String after, int count) throws SkerryException {
    RemotePath parsed = settable(directory);
    if (memory.isPresent()) {
      ListRequest request = DirectoryPage.request(parsed, after).setLimit(count).build();
      try {
        var unused = memory.get().askAnew(parsed.namespace(), asker, Cacheable.LIST, request);
      } catch (CallFailedException e) {
        throw e.about(parsed.toString());
      }
    }
  }

  @Override
  public Optional<OpenedAhead> openAhead(String path) throws SkerryException {
    RemotePath parsed = settable(path);
    if (memory.isEmpty()) {
      return Optional.empty();
    }
    try {
      long session = calls.sessions().current(parsed.namespace()).id();
      OpenFileRequest request =
          OpenFileRequest.newBuilder().setFile(parsed.reference()).setSession(session).build();
      OpenFileReply reply =
          memory.get().askAnew(parsed.namespace(), asker, Cacheable.OPEN, request);
      return Optional.of(
          new OpenedAhead(
              new ReaderHandle(ContentReader.of(data, parsed, reply, 0, /* held= */ true), locks),
              () -> untilNanos(parsed, request, reply) - System.nanoTime() > 0,
              () -> memory.get().forget(parsed.namespace(), asker, request)));
    } catch (CallFailedException e) {
      throw e.about(parsed.toString());
    }
  }

  private long untilNanos(RemotePath path, Message question, Message answer) {
    return memory.orElseThrow().keptUntilNanos(path.namespace(), asker, question, answer);
  }

  @Override
  public KeptStatus statKept(String path) throws SkerryException {
    return leased(settable(path), Cacheable.STAT);
  }

  private KeptStatus leased(RemotePath path, Cacheable<StatRequest, StatReply> kind)
      throws SkerryException {
    StatRequest request = StatRequest.newBuilder().setFile(path.reference(Links.KEEP)).build();
    StatReply reply = calls.query(path, kind, request);
    return new KeptStatus(
        StatusTranslation.status(path, reply.getAttributes()),
        calls.keptUntilNanos(path, request, reply));
  }

  @Override
  public KeptStatus find(String path) throws SkerryException {
    return leased(settable(path), Cacheable.PLACE);
  }

  @Override
  public void keeper(AnswerKeeper keeper) {
    memory.ifPresent(cache -> cache.keeper(keeper));
  }
}
