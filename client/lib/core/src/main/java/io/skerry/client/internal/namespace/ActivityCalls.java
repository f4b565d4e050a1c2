package io.skerry.client.internal.namespace;

import io.skerry.client.ActivityEntry;
import io.skerry.client.ActivityFilter;
import io.skerry.client.ActivityTotals;
import io.skerry.client.ChangeAuthor;
import io.skerry.client.FileActivity;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.spi.ChangeLog;
import io.skerry.proto.rpc.ActivityAuthor;
import io.skerry.proto.rpc.ActivityCount;
import io.skerry.proto.rpc.ActivityEvent;
import io.skerry.proto.rpc.FeedEvent;
import io.skerry.proto.rpc.ListActivityReply;
import io.skerry.proto.rpc.ListActivityRequest;
import io.skerry.proto.rpc.ListActivityRequest.Mode;
import io.skerry.proto.rpc.UndoChangesRequest;
import io.skerry.proto.rpc.VersionServiceGrpc;
import io.skerry.proto.types.ActivityAction;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.wire.WireEnum;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Implements [FileActivity] and [ChangeLog] with metadata requests.
public final class ActivityCalls implements FileActivity, ChangeLog {
  private static final Instant EARLIEST = FileStatusMapper.instant(Long.MIN_VALUE / 2);
  private static final Instant LATEST = FileStatusMapper.instant(Long.MAX_VALUE);

  private final MetadataCalls calls;

  public ActivityCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public FileActivity.Page list(String path, ActivityFilter filter, long position, int limit)
      throws SkerryException {
    RemotePath root = RemotePath.parseInNamespace(path);
    if (limit < 1) {
      throw root.failure(ErrorCode.INVALID_ARGUMENT, "the limit must be positive");
    }
    ListActivityRequest.Builder request = request(root, filter, Mode.NEWEST).setPosition(position);
    List<ActivityEntry> entries = new ArrayList<>();
    ListActivityReply page;
    do {
      page = send(root, request.setLimit(limit - entries.size()));
      page.getEventsList().forEach(it -> entries.add(entry(root, it, author(it.getAuthor()))));
      request.setPosition(page.getNext());
    } while (page.getNext() != 0 && entries.size() < limit);
    if (entries.isEmpty() && position == 0 && !page.getExists()) {
      throw SkerryException.of(ErrorCode.NOT_FOUND, root.toString());
    }
    return new FileActivity.Page(List.copyOf(entries), page.getNext(), retainedSince(page));
  }

  @Override
  public List<ActivityTotals> summarize(String path, ActivityFilter filter) throws SkerryException {
    RemotePath root = RemotePath.parseInNamespace(path);
    ListActivityRequest.Builder request = request(root, filter, Mode.SUMMARY);
    Map<ActivityAuthor, List<ActivityCount>> counts = new HashMap<>();
    do {
      ListActivityReply page = send(root, request);
      page.getCountsList()
          .forEach(it -> counts.computeIfAbsent(it.getAuthor(), any -> new ArrayList<>()).add(it));
      request.setPosition(page.getNext());
    } while (request.getPosition() != 0);
    return counts.values().stream()
        .map(ActivityCalls::totals)
        .sorted(Comparator.comparing(ActivityTotals::last).reversed())
        .toList();
  }

  private static ActivityTotals totals(List<ActivityCount> counts) {
    return new ActivityTotals(
        author(counts.get(0).getAuthor()),
        sum(counts, ActivityAction.CREATED),
        sum(counts, ActivityAction.EDITED, ActivityAction.REPLACED),
        sum(counts, ActivityAction.RENAMED, ActivityAction.MOVED_IN, ActivityAction.MOVED_OUT),
        sum(counts, ActivityAction.DELETED),
        sum(counts, ActivityAction.PERMISSIONS),
        FileStatusMapper.instant(
            counts.stream().mapToLong(ActivityCount::getFirstNanos).min().orElseThrow()),
        FileStatusMapper.instant(
            counts.stream().mapToLong(ActivityCount::getLastNanos).max().orElseThrow()));
  }

  private static long sum(List<ActivityCount> counts, ActivityAction... actions) {
    return counts.stream()
        .filter(it -> List.of(actions).contains(WireEnum.ACTIVITY_ACTION.decode(it.getAction())))
        .mapToLong(ActivityCount::getCount)
        .sum();
  }

  @Override
  public ChangeLog.Page replay(
      String path, ActivityFilter filter, long position, boolean everywhere)
      throws SkerryException {
    RemotePath root = RemotePath.parseInNamespace(path);
    ListActivityReply page =
        send(
            root,
            request(root, filter, everywhere ? Mode.REPLAY_NAMESPACE : Mode.REPLAY)
                .setPosition(position));
    Map<ActivityAuthor, ChangeAuthor> authors = new HashMap<>();
    List<Change> changes = new ArrayList<>();
    for (ActivityEvent it : page.getEventsList()) {
      changes.add(
          new Change(
              it.getEvent().getSequence(),
              RemoteChangeFeed.kind(it.getEvent()),
              entry(root, it, authors.computeIfAbsent(it.getAuthor(), ActivityCalls::author)),
              RemoteChangeFeed.subject(it.getEvent()),
              new Prior(it.getPriorVersion(), it.getPriorEmpty(), it.getTrash()),
              it.getSelected(),
              it.getInside(),
              it.getUndoes()));
    }
    return new ChangeLog.Page(changes, page.getNext(), page.getExists(), retainedSince(page));
  }

  @Override
  public List<Optional<SkerryException>> undo(String path, List<Step> steps)
      throws SkerryException {
    String namespace = RemotePath.parseInNamespace(path).namespace();
    return new StepSender(calls, namespace)
        .send(
            steps,
            any -> "",
            VersionServiceGrpc.getUndoChangesMethod(),
            (id, part) -> {
              var request = UndoChangesRequest.newBuilder().setId(id).setNamespace(namespace);
              part.forEach(it ->
                  request
                      .addStepsBuilder()
                      .setSequence(it.sequence())
                      .setVersion(it.version())
                      .setTrash(it.trash()));
              return request.build();
            });
  }

  @Override
  public Instant now(String path) throws SkerryException {
    RemotePath root = RemotePath.parseInNamespace(path);
    return FileStatusMapper.instant(
        send(root, request(root, ActivityFilter.ALL.since(LATEST), Mode.SUMMARY)).getNowNanos());
  }

  private ListActivityReply send(RemotePath root, ListActivityRequest.Builder request)
      throws SkerryException {
    return calls.query(root, VersionServiceGrpc.getListActivityMethod(), request.build());
  }

  private static ListActivityRequest.Builder request(
      RemotePath root, ActivityFilter filter, Mode mode) {
    return ListActivityRequest.newBuilder()
        .setFile(root.reference(LinkPolicy.FOLLOW))
        .setMode(mode)
        .setUser(filter.user())
        .setDevice(filter.device())
        .setSinceNanos(nanos(filter.since().orElse(EARLIEST)))
        .setUntilNanos(nanos(filter.until().orElse(LATEST)));
  }

  private static long nanos(Instant time) {
    Instant limited = time.isBefore(EARLIEST) ? EARLIEST : time.isAfter(LATEST) ? LATEST : time;
    return ChronoUnit.NANOS.between(Instant.EPOCH, limited);
  }

  private static Optional<Instant> retainedSince(ListActivityReply page) {
    return Optional.of(page.getRetainedSinceNanos())
        .filter(it -> it != 0)
        .map(FileStatusMapper::instant);
  }

  private static ActivityEntry entry(RemotePath root, ActivityEvent message, ChangeAuthor author) {
    FeedEvent event = message.getEvent();
    String top = '/' + root.namespace();
    return new ActivityEntry(
        FileStatusMapper.instant(event.getTimeNanos()),
        author,
        WireEnum.ACTIVITY_ACTION.decode(message.getAction()),
        RemoteChangeFeed.resolve(top, event.getPath()),
        event.getFromParent() == 0
            ? Optional.empty()
            : Optional.of(RemoteChangeFeed.resolve(top, event.getFromPath())),
        FileType.ofNumber(event.getTypeValue()),
        event.getSize(),
        message.getUndoes() != 0);
  }

  private static ChangeAuthor author(ActivityAuthor message) {
    return new ChangeAuthor(
        message.getUser(),
        WireEnum.CREDENTIAL_KIND
            .find(message.getKind())
            .map(
                kind -> new ChangeAuthor.Device(kind, message.getCredential(), message.getNote())));
  }
}
