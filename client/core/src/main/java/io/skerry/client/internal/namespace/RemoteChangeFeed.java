package io.skerry.client.internal.namespace;

import io.skerry.client.ChangeEvent;
import io.skerry.client.ChangeFeed;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.FeedEvent;
import io.skerry.proto.rpc.FeedPlace;
import io.skerry.proto.rpc.FeedServiceGrpc;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.FollowReply;
import io.skerry.proto.rpc.FollowRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Polls the change feed of a namespace. The server keeps no state per reader: each request carries
/// the cursor, so a retry can go to any server.
public final class RemoteChangeFeed implements ChangeFeed {
  /// Maximum long-poll duration; short, so that an unresponsive server is detected quickly.
  private static final int MAX_WAIT_MILLIS = 2_000;

  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final MetadataCalls calls;
  private final RemotePath path;
  private final long root;
  private volatile Place place;
  private volatile long behind;
  private @Nullable Thread reader;
  private boolean closed;

  /// @param cursor where to resume; empty starts at the current end of the feed
  public RemoteChangeFeed(MetadataCalls calls, RemotePath path, Optional<String> cursor)
      throws SkerryException {
    this.calls = calls;
    this.path = path;
    Page first =
        locate(
            path, cursor.isPresent() ? Optional.of(Place.parse(cursor.get())) : Optional.empty());
    this.root = first.root();
    this.place = first.place();
    this.behind = first.behind();
  }

  @Override
  public List<ChangeEvent> next(Duration timeout) throws SkerryException, InterruptedException {
    begin();
    try {
      long began = System.nanoTime();
      while (true) {
        long left = Math.max(0, timeout.minusNanos(System.nanoTime() - began).toMillis());
        Page page = follow(path, root, place, (int) Math.min(left, MAX_WAIT_MILLIS));
        place = page.place();
        behind = page.behind();
        if (!page.events().isEmpty() || (left == 0 && behind == 0)) {
          return page.events();
        }
      }
    } catch (SkerryException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw e;
    } finally {
      end();
    }
  }

  private synchronized void begin() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    requireOpen();
    if (reader != null) {
      throw new IllegalStateException("another thread is reading the feed");
    }
    reader = Thread.currentThread();
  }

  private synchronized void end() {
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
  public String place() {
    return place.text();
  }

  @Override
  public long number() {
    return place.number();
  }

  @Override
  public long behind() {
    return behind;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (reader != null) {
      reader.interrupt();
    }
  }

  /// The position after the event with this sequence number.
  private record Place(long incarnation, int namespace, long number) {
    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{1,12})-(\\d{1,9})-(\\d{1,18})");

    /// Parses the output of [#text].
    static Place parse(String text) throws SkerryException {
      Matcher parts = TEXT.matcher(text);
      if (!parts.matches()) {
        throw new SkerryException(
            ErrorCode.INVALID_ARGUMENT, "", "\"" + text + "\" is not a valid change feed cursor");
      }
      return new Place(
          Long.parseLong(parts.group(1), 16),
          Integer.parseInt(parts.group(2)),
          Long.parseLong(parts.group(3)));
    }

    String text() {
      return Long.toHexString(incarnation) + '-' + namespace + '-' + number;
    }

    private Place at(long other) {
      return new Place(incarnation, namespace, other);
    }
  }

  /// A batch of events and the cursor after it.
  ///
  /// @param root ID of the watched inode
  /// @param backlog number of events after the cursor
  private record Page(long root, Place place, List<ChangeEvent> events, long behind) {
    Page {
      events = List.copyOf(events);
    }
  }

  /// Resolves the watched path without consuming events.
  ///
  /// @param from the starting cursor; empty for the current end of the feed
  private Page locate(RemotePath path, Optional<Place> from) throws SkerryException {
    FollowRequest.Builder request =
        FollowRequest.newBuilder().setFile(path.reference(LinkPolicy.FOLLOW));
    Page now = page(path, ask(path, request.build()));
    if (from.isEmpty()) {
      return now;
    }
    // Validate the cursor now rather than on the first poll.
    ask(path, request.setRoot(now.root()).setPlace(message(from.get())).setLimit(1).build());
    return new Page(now.root(), from.get(), List.of(), now.place().number() - from.get().number());
  }

  /// Long-polls for the events after a cursor.
  private Page follow(RemotePath path, long root, Place place, int waitMillis)
      throws SkerryException {
    return page(
        path,
        ask(
            path,
            FollowRequest.newBuilder()
                .setFile(FileRef.newBuilder().setNamespace(path.namespace()))
                .setRoot(root)
                .setPlace(message(place))
                .setWaitMillis(waitMillis)
                .build()));
  }

  private FollowReply ask(RemotePath path, FollowRequest request) throws SkerryException {
    return calls.query(path, FeedServiceGrpc.getFollowMethod(), request);
  }

  private static FeedPlace message(Place place) {
    return FeedPlace.newBuilder()
        .setIncarnation(place.incarnation())
        .setNamespace(place.namespace())
        .setNumber(place.number())
        .build();
  }

  private static Page page(RemotePath path, FollowReply reply) {
    FeedPlace told = reply.getPlace();
    Place place = new Place(told.getIncarnation(), told.getNamespace(), told.getNumber());
    List<ChangeEvent> events = new ArrayList<>(reply.getEventsCount());
    reply.getEventsList().forEach(event -> events.add(event(path.toString(), event, place)));
    return new Page(reply.getRoot(), place, events, reply.getBehind());
  }

  private static ChangeEvent event(String watched, FeedEvent event, Place place) {
    return new ChangeEvent(
        event.getNumber(),
        kind(event),
        below(watched, event.getPath()),
        event.getFromParent() == 0
            ? Optional.empty()
            : Optional.of(
                new ChangeEvent.Origin(below(watched, event.getFromPath()), event.getFromParent())),
        new ChangeEvent.Subject(
            event.getInode(),
            event.getParent(),
            FileType.ofNumber(event.getTypeValue()),
            event.getSize(),
            event.getVersion(),
            event.getFilled()),
        Instant.ofEpochSecond(
            Math.floorDiv(event.getTimeNanos(), NANOS_PER_SECOND),
            Math.floorMod(event.getTimeNanos(), NANOS_PER_SECOND)),
        event.getWho(),
        place.at(event.getNumber()).text());
  }

  private static String below(String watched, String path) {
    return path.isEmpty() ? watched : watched + '/' + path;
  }

  private static ChangeEvent.Kind kind(FeedEvent event) {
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
