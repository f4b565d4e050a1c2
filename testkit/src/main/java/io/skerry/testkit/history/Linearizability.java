package io.skerry.testkit.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Checks whether the history of one object is linearizable, that is, whether each operation can be
/// assigned a point between its invocation and its response at which it takes effect.
///
/// Uses the search of Wing and Gong (Testing and verifying concurrent objects, 1993) with Lowe's
/// memoization (Testing for linearizability, 2017). Operations without a response may take effect
/// at any time after their invocation, or never. A valid operation that leaves the state unchanged
/// is linearized greedily, and later positions for it are not explored.
public final class Linearizability<S, O, R> {
  /// More than any test history needs, but too few to exhaust the heap.
  private static final int MAX_CONFIGURATIONS = 5_000_000;

  private final SequentialModel<S, O, R> model;
  private final List<Event<O, R>> events;
  private final Set<Configuration<S>> visited = new HashSet<>();
  private final Deque<Choice<S, O, R>> choices = new ArrayDeque<>();
  private final Point<O, R> head = new Point<>(Optional.empty(), -1, false);
  private final BitSet chosen = new BitSet();
  private S state;
  private int responsesLeft;
  private BitSet furthest = new BitSet();
  private int stuckAt;

  private Linearizability(SequentialModel<S, O, R> model, List<Event<O, R>> events) {
    this.model = model;
    this.events = events;
    this.state = model.initial();
  }

  /// Searches for a linearization of a history.
  ///
  /// @return empty if one exists, otherwise a description of the offending event and its neighbors
  /// @throws IllegalStateException if the search space is too large
  public static <S, O, R> Optional<String> violation(
      SequentialModel<S, O, R> model, List<Event<O, R>> history) {
    List<Event<O, R>> sorted = new ArrayList<>(history);
    sorted.sort(Comparator.comparingLong(Event::invoked));
    return new Linearizability<>(model, sorted).search();
  }

  /// The set of linearized operations and the resulting state.
  private record Configuration<S>(BitSet chosen, S state) {}

  /// A backtracking stack entry: a linearized call, the prior state and whether the call changed
  /// it.
  private record Choice<S, O, R>(Point<O, R> call, S before, boolean changedState) {}

  /// An invocation or response, as a node of a linked list in time order.
  private static final class Point<O, R> {
    private final Optional<Event<O, R>> event;
    private final int number;
    private final boolean response;
    private Optional<Point<O, R>> previous = Optional.empty();
    private Optional<Point<O, R>> next = Optional.empty();
    private Optional<Point<O, R>> end = Optional.empty();

    Point(Optional<Event<O, R>> event, int number, boolean response) {
      this.event = event;
      this.number = number;
      this.response = response;
    }

    long time() {
      Event<O, R> source = event.orElseThrow();
      return response ? source.completed() : source.invoked();
    }

    void unlink() {
      previous.ifPresent(before -> before.next = next);
      next.ifPresent(after -> after.previous = previous);
    }

    void relink() {
      previous.ifPresent(before -> before.next = Optional.of(this));
      next.ifPresent(after -> after.previous = Optional.of(this));
    }
  }

  private Optional<String> search() {
    link();
    Optional<Point<O, R>> cursor = head.next;
    while (responsesLeft > 0) {
      Point<O, R> point = cursor.orElseThrow();
      if (point.response) {
        recordDeadEnd(point);
        while (!choices.isEmpty() && !choices.getFirst().changedState()) {
          undo();
        }
        if (choices.isEmpty()) {
          return Optional.of(explanation());
        }
        cursor = undo().next;
      } else {
        cursor = choose(point) ? head.next : point.next;
      }
    }
    return Optional.empty();
  }

  private void link() {
    List<Point<O, R>> points = new ArrayList<>();
    for (int i = 0; i < events.size(); i++) {
      Optional<Event<O, R>> event = Optional.of(events.get(i));
      Point<O, R> call = new Point<>(event, i, false);
      points.add(call);
      if (event.get().completed() != Event.NEVER) {
        Point<O, R> response = new Point<>(event, i, true);
        call.end = Optional.of(response);
        points.add(response);
        responsesLeft++;
      }
    }
    // On equal timestamps invocations sort first, because the operations may have overlapped.
    points.sort(Comparator.<Point<O, R>>comparingLong(Point::time).thenComparing(p -> p.response));
    Point<O, R> last = head;
    for (Point<O, R> point : points) {
      last.next = Optional.of(point);
      point.previous = Optional.of(last);
      last = point;
    }
  }

  /// Linearizes the call next if the model allows it and the resulting configuration is new.
  private boolean choose(Point<O, R> call) {
    Event<O, R> event = call.event.orElseThrow();
    Optional<S> after = model.step(state, event.operation(), event.result());
    boolean changedState = after.isPresent() && !after.get().equals(state);
    if (after.isEmpty() || (!changedState && event.result().isEmpty())) {
      return false;
    }
    BitSet extended = (BitSet) chosen.clone();
    extended.set(call.number);
    if (!visited.add(new Configuration<>(extended, after.get()))) {
      return false;
    }
    if (visited.size() > MAX_CONFIGURATIONS) {
      throw new IllegalStateException(
          "undecided after " + MAX_CONFIGURATIONS + " configurations: split the history");
    }
    choices.push(new Choice<>(call, state, changedState));
    chosen.set(call.number);
    state = after.get();
    call.unlink();
    call.end.ifPresent(end -> {
      end.unlink();
      responsesLeft--;
    });
    return true;
  }

  private Point<O, R> undo() {
    Choice<S, O, R> last = choices.pop();
    Point<O, R> call = last.call();
    state = last.before();
    chosen.clear(call.number);
    call.end.ifPresent(end -> {
      end.relink();
      responsesLeft++;
    });
    call.relink();
    return call;
  }

  private void recordDeadEnd(Point<O, R> response) {
    if (chosen.cardinality() >= furthest.cardinality()) {
      furthest = (BitSet) chosen.clone();
      stuckAt = response.number;
    }
  }

  /// Describes the event at which the longest partial linearization failed, with the preceding and
  /// overlapping events.
  private String explanation() {
    Event<O, R> stuck = events.get(stuckAt);
    StringBuilder text = new StringBuilder("history is not linearizable at ").append(stuck);
    for (int i = Math.max(0, stuckAt - 12); i < events.size(); i++) {
      Event<O, R> event = events.get(i);
      if (event.invoked() > stuck.completed()) {
        break;
      }
      text.append(furthest.get(i) ? "\n  linearized  " : "\n  pending     ").append(event);
    }
    return text.toString();
  }
}
