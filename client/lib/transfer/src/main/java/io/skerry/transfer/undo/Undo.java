package io.skerry.transfer.undo;

import io.skerry.client.ActivityEntry;
import io.skerry.client.ActivityFilter;
import io.skerry.client.ChangeAuthor;
import io.skerry.client.ChangeEvent;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.ChangeLog;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.undo.SkippedChange.Reason;
import java.io.IOException;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reverses selected edits, creations, renames and deletions, and keeps all other work. Immutable.
///
/// An undo destroys nothing: what it deletes goes to the trash, and what it overwrites becomes a
/// version. It is not atomic and keeps no state. Planning an interrupted one again leaves out what
/// is done. Memory use grows with the number of selected changes, by about 400 bytes each.
///
/// ```java
/// Undo undo = Undo.plan(client, "/data/team", ActivityFilter.ALL.byDevice("laptop").since(time));
/// Undo.Result result = undo.run(skipped -> System.err.println(skipped));
/// ```
public final class Undo {
  private static final int STEPS_PER_CALL = 1_024;

  private final Skerry client;
  private final String path;
  private final UndoPlanner.Plan plan;
  private final Optional<Instant> retainedSince;

  /// Observes an undo, on the calling thread.
  public interface Listener {
    /// Reports that a step of the plan has ended, with or without success.
    default void advanced(UndoStep step) {}

    /// Reports an entry whose step failed. Each entry is reported once.
    void skipped(SkippedChange change);
  }

  /// @param done the number of successful steps of each kind
  /// @param redo selects the changes of this undo, so that another can reverse them
  public record Result(Map<UndoStep.Action, Long> done, ActivityFilter redo) {}

  private Undo(Skerry client, String path, UndoPlanner.Plan plan, Optional<Instant> retainedSince) {
    this.client = client;
    this.path = path;
    this.plan = plan;
    this.retainedSince = retainedSince;
  }

  /// Reads the activity of a file or tree, and changes nothing.
  ///
  /// @param filter selects the changes of an earlier undo only if it does not also select the
  ///   changes that those reversed
  /// @throws SkerryException NOT_FOUND if the path does not exist and had no changes in the period;
  ///   INVALID_ARGUMENT if the filter names several devices
  public static Undo plan(Skerry client, String path, ActivityFilter filter)
      throws SkerryException {
    ChangeLog log = client.files().extension(ChangeLog.class);
    UndoPlanner planner = new UndoPlanner(path);
    ChangeLog.Page first = log.replay(path, filter, 0, /* everywhere= */ false);
    boolean known = first.exists();
    for (ChangeLog.Page page = first; ; ) {
      known |= !page.changes().isEmpty();
      long next = read(page, planner);
      if (next == 0) {
        break;
      }
      page = log.replay(path, filter, next, planner.needsAllChanges());
    }
    if (!known) {
      throw SkerryException.of(ErrorCode.NOT_FOUND, path);
    }
    UndoPlanner.Plan plan = planner.plan();
    List<String> devices =
        plan.authors().stream()
            .flatMap(author -> author.device().stream().map(it -> it.id() + " of " + author.user()))
            .distinct()
            .sorted()
            .toList();
    if (!filter.device().isEmpty()
        && plan.authors().stream()
                .flatMap(it -> it.device().stream())
                .map(ChangeAuthor.Device::id)
                .distinct()
                .count()
            > 1) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT,
          path,
          "several devices have that name; give one ID: " + String.join(", ", devices));
    }
    return new Undo(client, path, plan, first.retainedSince());
  }

  /// Returns the position from which to continue, or 0 at the end.
  private static long read(ChangeLog.Page page, UndoPlanner planner) {
    boolean everywhere = planner.needsAllChanges();
    for (ChangeLog.Change change : page.changes()) {
      planner.add(change);
      if (planner.needsAllChanges() != everywhere) {
        return change.sequence();
      }
    }
    return page.next();
  }

  /// Returns the steps in the order of their execution.
  public Stream<UndoStep> steps() {
    return plan.steps().stream().map(Reversal::describe);
  }

  /// Returns who made the selected changes, including those that are already undone.
  public Set<ChangeAuthor> authors() {
    return plan.authors();
  }

  /// Returns what the plan leaves out. [#run] can find more.
  public List<SkippedChange> skipped() {
    return plan.skipped();
  }

  /// Returns the time before which changes are no longer recorded, if that is within the period.
  public Optional<Instant> retainedSince() {
    return retainedSince;
  }

  /// Executes the plan. An interrupt stops it.
  ///
  /// @throws IOException if the cluster is unavailable or refuses all changes
  public Result run(Listener listener) throws IOException {
    ChangeLog log = client.files().extension(ChangeLog.class);
    Instant start = log.now(path);
    Execution execution = new Execution(listener);
    List<Reversal> steps = plan.steps();
    for (int i = 0; i < steps.size(); i += STEPS_PER_CALL) {
      List<Reversal> part = steps.subList(i, Math.min(steps.size(), i + STEPS_PER_CALL));
      Iterator<Optional<SkerryException>> failures =
          log.undo(path, part.stream().map(Reversal::step).toList()).iterator();
      part.forEach(step -> execution.ended(step, failures.next()));
    }
    execution.finishStepwise();
    return new Result(execution.done, ownChanges(start, log.now(path).plusNanos(1)));
  }

  /// Leaves out what the same user did on other devices meanwhile.
  private ActivityFilter ownChanges(Instant start, Instant end) throws SkerryException {
    ActivityFilter own =
        ActivityFilter.ALL.byUser(client.cluster().whoAmI().name()).since(start).until(end);
    String namespace = path.replaceFirst("(?s)(/[^/]+).*", "$1");
    return client.files().activity().list(namespace, own, 0, STEPS_PER_CALL).entries().stream()
        .filter(ActivityEntry::undo)
        .flatMap(it -> it.author().device().stream())
        .findFirst()
        .map(it -> own.byDevice(it.id()))
        .orElse(own);
  }

  private final class Execution {
    private final Listener listener;
    private final Map<UndoStep.Action, Long> done = new EnumMap<>(UndoStep.Action.class);
    private final Set<Long> failedInodes = new HashSet<>();
    private final Set<String> reported =
        plan.skipped().stream().map(SkippedChange::path).collect(Collectors.toSet());

    /// The steps that the server cannot take alone, by inode and with parents first.
    private final Map<Long, Reversal> deferred = new LinkedHashMap<>();

    Execution(Listener listener) {
      this.listener = listener;
    }

    void ended(Reversal step, Optional<SkerryException> failure) {
      if (failure.isEmpty()) {
        done.merge(step.describe().action(), 1L, Long::sum);
      } else if (failedInodes.add(step.inode())) {
        ErrorCode code = failure.get().errorCode();
        boolean purged =
            step.change().kind() == ChangeEvent.Kind.REMOVED
                && (code == ErrorCode.NOT_FOUND
                    || deferred.containsKey(step.change().subject().parent()));
        if (purged || code == ErrorCode.FILE_TOO_LARGE) {
          deferred.put(step.inode(), step);
          return;
        }
        skip(step, failure.get());
      }
      listener.advanced(step.describe());
    }

    void finishStepwise() throws IOException {
      StepwiseUndo stepwise = new StepwiseUndo(client, plan.steps());
      for (Reversal step : stepwise.parentsFirst(deferred.values())) {
        try {
          stepwise.reverse(step);
          done.merge(step.describe().action(), 1L, Long::sum);
        } catch (SkerryException e) {
          if (e.errorCode() == ErrorCode.UNAVAILABLE) {
            throw e;
          }
          skip(step, e);
        }
        listener.advanced(step.describe());
      }
    }

    private void skip(Reversal step, SkerryException failure) {
      Reason reason =
          switch (failure.errorCode()) {
            case VERSION_CONFLICT, STALE -> Reason.CHANGED_LATER;
            case ALREADY_EXISTS -> Reason.NAME_IN_USE;
            case DIRECTORY_NOT_EMPTY -> Reason.NOT_EMPTY;
            case NOT_FOUND -> Reason.NO_COPY;
            default -> Reason.REFUSED;
          };
      String at = step.describe().path();
      if (reported.add(at)) {
        listener.skipped(
            new SkippedChange(at, reason, reason == Reason.REFUSED ? failure.reason() : ""));
      }
    }
  }
}
