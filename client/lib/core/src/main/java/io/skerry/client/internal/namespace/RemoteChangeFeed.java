package io.skerry.client.internal.namespace;

import io.skerry.client.ChangeEvent;
import io.skerry.client.ChangeFeed;
import io.skerry.client.LinkPolicy;
import io.skerry.client.PosixUser;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.Bookmark.Cursor;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.ChangeFeedCursor;
import io.skerry.proto.rpc.FeedEvent;
import io.skerry.proto.rpc.FeedServiceGrpc;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.WatchReply;
import io.skerry.proto.rpc.WatchRequest;
import io.skerry.proto.types.FileType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Polls the change feed of a namespace. The server keeps no state per reader: each request carries
/// the cursor, so a retry can go to any server.
public final class RemoteChangeFeed implements ChangeFeed {
  /// Maximum long-poll duration; short, so that an unresponsive server is detected quickly.
  private static final int MAX_WAIT_MILLIS = 2_000;

  private final MetadataCalls calls;
  private final RemotePath path;
  private final Root root;
  private final long serverRun;
  private volatile PosixUser user;
  private volatile boolean complete = true;
  private volatile Cursor cursor;
  private volatile long backlog;
  private @Nullable Thread reader;
  private boolean closed;

  /// @param cursor where to resume; empty starts at the current end of the feed
  public RemoteChangeFeed(MetadataCalls calls, RemotePath path, Optional<String> cursor)
      throws SkerryException {
    this.calls = calls;
    this.path = path;
    Page first =
        locate(
            cursor.isPresent()
                ? Optional.of(Bookmark.parse(cursor.get()).cursor())
                : Optional.empty());
    this.root = first.root();
    this.serverRun = first.serverRun();
    this.user = first.user();
    this.cursor = first.cursor();
    this.backlog = first.backlog();
  }

  @Override
  public List<ChangeEvent> next(Duration timeout) throws SkerryException, InterruptedException {
    beginRead();
    try {
      long startNanos = System.nanoTime();
      while (true) {
        long remaining = Math.max(0, timeout.minusNanos(System.nanoTime() - startNanos).toMillis());
        Page page = poll((int) Math.min(remaining, MAX_WAIT_MILLIS));
        cursor = page.cursor();
        backlog = page.backlog();
        user = page.user();
        if (page.incomplete()) {
          complete = false;
        }
        if (!page.events().isEmpty() || (remaining == 0 && backlog == 0)) {
          return page.events();
        }
      }
    } catch (SkerryException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw e;
    } finally {
      endRead();
    }
  }

  private synchronized void beginRead() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    requireOpen();
    if (reader != null) {
      throw new IllegalStateException("another thread is reading the feed");
    }
    reader = Thread.currentThread();
  }

  private synchronized void endRead() {
    reader = null;
    if (closed) {
      Thread.interrupted(); // clear the interrupt sent by close()
      requireOpen();
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the feed is closed");
    }
  }

  @Override
  public Root root() {
    return root;
  }

  @Override
  public PosixUser user() {
    return user;
  }

  @Override
  public boolean isComplete() {
    return complete;
  }

  @Override
  public boolean includes(String text) throws SkerryException {
    Cursor earlier = Bookmark.parse(text).cursor();
    Cursor current = cursor;
    if (earlier.incarnation() != current.incarnation()
        || earlier.namespace() != current.namespace()) {
      return false;
    }
    return (earlier.timeline() == current.timeline() && earlier.sequence() <= current.sequence())
        || !send(WatchRequest.newBuilder()
                .setFile(path.reference(LinkPolicy.FOLLOW))
                .setEarlier(toProto(earlier))
                .build())
            .getRolledBack();
  }

  @Override
  public String bookmark(String earlier) throws SkerryException {
    Cursor current = cursor;
    List<Cursor> known = earlier.isEmpty() ? List.of() : Bookmark.parse(earlier).ends();
    boolean continues = known.size() > 1 && known.get(0).at(current.sequence()).equals(current);
    return Bookmark.of(current, continues ? known : latest().ends()).text();
  }

  @Override
  public Optional<Divergence> divergence(String bookmark) throws SkerryException {
    Bookmark other = Bookmark.parse(bookmark);
    return latest().divergence(other);
  }

  private Bookmark latest() throws SkerryException {
    WatchReply reply =
        send(
            WatchRequest.newBuilder()
                .setFile(path.reference(LinkPolicy.FOLLOW))
                .setListTimelines(true)
                .build());
    return Bookmark.of(
        fromProto(reply.getCursor()),
        reply.getFormerTimelinesList().stream().map(RemoteChangeFeed::fromProto).toList());
  }

  @Override
  public void seek(String text) throws SkerryException {
    cursor = Bookmark.parse(text).cursor();
  }

  @Override
  public String cursor() {
    return cursor.text();
  }

  @Override
  public long sequence() {
    return cursor.sequence();
  }

  @Override
  public long serverRun() {
    return serverRun;
  }

  @Override
  public long backlog() {
    return backlog;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (reader != null) {
      reader.interrupt();
    }
  }

  /// A batch of events and the cursor after it.
  ///
  /// @param backlog number of events after the cursor
  private record Page(
      Root root,
      Cursor cursor,
      List<ChangeEvent> events,
      long backlog,
      PosixUser user,
      boolean incomplete,
      long serverRun) {
    Page {
      events = List.copyOf(events);
    }
  }

  /// Resolves the watched path without consuming events.
  ///
  /// @param from the starting cursor; empty for the current end of the feed
  private Page locate(Optional<Cursor> from) throws SkerryException {
    WatchRequest.Builder request =
        WatchRequest.newBuilder().setFile(path.reference(LinkPolicy.FOLLOW));
    Page now = page(send(request.build()));
    if (from.isEmpty()) {
      return now;
    }
    // Validate the cursor now rather than on the first poll.
    send(request.setRoot(now.root().inode()).setCursor(toProto(from.get())).setLimit(1).build());
    return new Page(
        now.root(),
        from.get(),
        List.of(),
        now.cursor().sequence() - from.get().sequence(),
        now.user(),
        false,
        now.serverRun());
  }

  /// Long-polls for the events after a cursor.
  private Page poll(int waitMillis) throws SkerryException {
    return page(
        send(
            WatchRequest.newBuilder()
                .setFile(FileRef.newBuilder().setNamespace(path.namespace()))
                .setRoot(root.inode())
                .setCursor(toProto(cursor))
                .setWaitMillis(waitMillis)
                .build()));
  }

  private WatchReply send(WatchRequest request) throws SkerryException {
    return calls.query(path, FeedServiceGrpc.getWatchMethod(), request);
  }

  private static ChangeFeedCursor toProto(Cursor cursor) {
    return ChangeFeedCursor.newBuilder()
        .setIncarnation(cursor.incarnation())
        .setNamespace(cursor.namespace())
        .setTimeline(cursor.timeline())
        .setSequence(cursor.sequence())
        .build();
  }

  private static Cursor fromProto(ChangeFeedCursor cursor) {
    return new Cursor(
        cursor.getIncarnation(), cursor.getNamespace(), cursor.getTimeline(), cursor.getSequence());
  }

  private Page page(WatchReply reply) {
    Cursor cursor = fromProto(reply.getCursor());
    List<ChangeEvent> events = new ArrayList<>(reply.getEventsCount());
    reply.getEventsList().forEach(event -> events.add(event(path.toString(), event, cursor)));
    return new Page(
        new Root(reply.getCluster(), cursor.incarnation(), cursor.namespace(), reply.getRoot()),
        cursor,
        events,
        reply.getLag(),
        new PosixUser(reply.getUid(), reply.getGid(), reply.getGroupsList()),
        reply.getIncomplete(),
        reply.getServerRun());
  }

  private static ChangeEvent event(String watched, FeedEvent event, Cursor cursor) {
    return new ChangeEvent(
        event.getSequence(),
        kind(event),
        event.getReplaced(),
        resolve(watched, event.getPath()),
        event.getFromParent() == 0
            ? Optional.empty()
            : Optional.of(
                new ChangeEvent.Origin(
                    resolve(watched, event.getFromPath()), event.getFromParent())),
        subject(event),
        FileStatusMapper.instant(event.getTimeNanos()),
        event.getPrincipal(),
        cursor.at(event.getSequence()).text());
  }

  static ChangeEvent.Subject subject(FeedEvent event) {
    return new ChangeEvent.Subject(
        event.getInode(),
        event.getParent(),
        FileType.ofNumber(event.getTypeValue()),
        event.getSize(),
        event.getVersion(),
        event.getNonEmpty());
  }

  static String resolve(String watched, String path) {
    return path.isEmpty() ? watched : watched + '/' + path;
  }

  static ChangeEvent.Kind kind(FeedEvent event) {
    return switch (event.getKind()) {
      case CREATED -> ChangeEvent.Kind.CREATED;
      case LINKED -> ChangeEvent.Kind.LINKED;
      case REMOVED -> ChangeEvent.Kind.REMOVED;
      case MOVED -> ChangeEvent.Kind.MOVED;
      case EXCHANGED -> ChangeEvent.Kind.EXCHANGED;
      case CONTENT -> ChangeEvent.Kind.CONTENT;
      // Report unknown kinds from newer servers as a generic change.
      case ATTRIBUTES, FEED_EVENT_KIND_UNSPECIFIED, UNRECOGNIZED -> ChangeEvent.Kind.ATTRIBUTES;
    };
  }
}
