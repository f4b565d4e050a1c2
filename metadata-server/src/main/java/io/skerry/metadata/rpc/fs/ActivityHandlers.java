package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.batch.RejectedStep;
import io.skerry.metadata.command.fs.UndoChange;
import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.query.ActivityFilter;
import io.skerry.metadata.query.ActivityReader;
import io.skerry.metadata.query.FollowFeed;
import io.skerry.metadata.query.ListActivity;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.rpc.ActivityAuthor;
import io.skerry.proto.rpc.ActivityCount;
import io.skerry.proto.rpc.ActivityEvent;
import io.skerry.proto.rpc.ListActivityReply;
import io.skerry.proto.rpc.ListActivityRequest;
import io.skerry.proto.rpc.StepsReply;
import io.skerry.proto.rpc.UndoChangesRequest;
import io.skerry.proto.rpc.VersionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import io.skerry.proto.wire.WireEnum;
import java.util.List;

/// Implements `ListActivity` and `UndoChanges`.
final class ActivityHandlers {
  private final GroupCalls calls;
  private final Mutations mutations;
  private final FileCalls files;

  ActivityHandlers(HandlerDependencies shared) {
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.files = new FileCalls(shared);
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(VersionServiceGrpc.getListActivityMethod(), this::list)
        .async(VersionServiceGrpc.getUndoChangesMethod(), this::undo);
  }

  private ListActivityReply list(ListActivityRequest request) {
    BlockingPolicy.requireBlockingThread();
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    var filter =
        new ActivityFilter(
            request.getUser(),
            request.getDevice(),
            request.getSinceNanos(),
            request.getUntilNanos());
    long position = Math.max(0, request.getPosition());
    return calls.scan(
        resolved.location().replica(),
        view -> {
          // Events are history: reading them recalls no write delegation.
          var query =
              new ListActivity(view.forHistory(), resolved.caller(), resolved.target(), filter);
          ListActivity.Page page =
              switch (request.getMode()) {
                case NEWEST -> query.newest(position, request.getLimit());
                case SUMMARY -> query.summary(position);
                case REPLAY -> query.replay(position, request.getLimit(), /* everywhere= */ false);
                case REPLAY_NAMESPACE ->
                    query.replay(position, request.getLimit(), /* everywhere= */ true);
                case UNRECOGNIZED -> throw RejectedException.invalid("Unknown mode");
              };
          return ListActivityReply.newBuilder()
              .addAllEvents(page.entries().stream().map(ActivityHandlers::event).toList())
              .addAllCounts(page.counts().stream().map(ActivityHandlers::count).toList())
              .setNext(page.next())
              .setExists(query.exists())
              .setRetainedSinceNanos(query.retainedSinceNanos().orElse(0))
              .setNowNanos(mutations.nowNanos())
              .build();
        });
  }

  private static ActivityEvent event(ListActivity.Entry entry) {
    ActivityReader.Change change = entry.change();
    FeedBatch.Event event = change.event();
    var visible =
        new FollowFeed.VisibleEvent(
            change.number(),
            change.timeNanos(),
            event.kind(),
            change.to().or(change::from).orElseThrow(),
            change.from().filter(_ -> change.to().isPresent()),
            event);
    return ActivityEvent.newBuilder()
        .setEvent(FeedHandlers.event(visible))
        .setAuthor(author(event.cause().author()).setUser(event.cause().user()))
        .setAction(WireEnum.ACTIVITY_ACTION.encode(change.action()))
        .setSelected(entry.selected())
        .setInside(entry.inside())
        .setUndoes(event.cause().undoes())
        .setPriorVersion(event.prior().version())
        .setPriorEmpty(event.prior().empty())
        .setTrash(event.prior().trash())
        .build();
  }

  private static ActivityCount count(ListActivity.Count count) {
    return ActivityCount.newBuilder()
        .setAuthor(author(count.author()))
        .setAction(WireEnum.ACTIVITY_ACTION.encode(count.action()))
        .setCount(count.nanos().getCount())
        .setFirstNanos(count.nanos().getMin())
        .setLastNanos(count.nanos().getMax())
        .build();
  }

  private static ActivityAuthor.Builder author(Author author) {
    ActivityAuthor.Builder message = ActivityAuthor.newBuilder().setUser(author.user());
    author
        .device()
        .ifPresent(it ->
            message
                .setKind(WireEnum.CREDENTIAL_KIND.encode(it.kind()))
                .setCredential(it.id())
                .setNote(it.note()));
    return message;
  }

  /// The server derives each step from the event, so that no change can pass for the reversal of
  /// another.
  private void undo(UndoChangesRequest request, Responses.PendingCall<StepsReply> call) {
    BlockingPolicy.requireBlockingThread();
    FileCalls.requireStepCount(request.getStepsCount());
    FileCalls.ResolvedFile resolved = files.resolveRoot(request.getNamespace());
    List<ClientCommand> steps =
        calls.scan(
            resolved.location().replica(),
            view -> {
              var reader =
                  new ActivityReader(
                      view.forHistory(), resolved.caller(), resolved.target().namespace());
              return request.getStepsList().stream().map(it -> step(resolved, reader, it)).toList();
            });
    files.submitSteps(resolved, request.getId(), steps, call);
  }

  private ClientCommand step(
      FileCalls.ResolvedFile resolved, ActivityReader reader, UndoChangesRequest.Step step) {
    ActivityReader.Change change =
        reader
            .find(step.getSequence())
            .filter(
                it -> it.to().isPresent() && it.from().isPresent() == it.event().from().exists())
            .filter(it -> !it.event().location().name().isEmpty())
            .orElse(null);
    if (change == null) {
      return new RejectedStep(
          ErrorCode.CURSOR_EXPIRED, "The change is no longer recorded, or you may not see it");
    }
    int namespace = resolved.target().namespace();
    return new UndoChange(
        mutations.nowNanos(),
        resolved.caller(),
        change.number(),
        change.event(),
        target(namespace, change.to().orElseThrow(), change.event().location()),
        change.from().map(it -> target(namespace, it, change.event().from())),
        step.getVersion(),
        step.getTrash());
  }

  private static FileTarget target(
      int namespace, FollowFeed.EntryPath path, FeedBatch.Location location) {
    return new FileTarget(namespace, path.parent(), List.of(new Name(location.name())));
  }
}
