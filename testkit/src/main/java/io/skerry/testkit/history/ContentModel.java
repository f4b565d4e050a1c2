package io.skerry.testkit.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The content of one file, which gets whole pieces: the numbers of those that it consists of.
/// Close-to-open consistency of whole contents is linearizability of this.
public final class ContentModel
    implements SequentialModel<List<Long>, ContentModel.Access, ContentModel.Content> {
  /// What clients do to a file.
  public sealed interface Access {
    /// Replaces the content, from opening to closing.
    record Replace(long number) implements Access {}

    /// Adds to its end, from opening to closing.
    record Append(long number) implements Access {}

    /// Writes over the piece at this place, counted from 0, from opening to closing.
    record Overwrite(int place, long number) implements Access {}

    /// Reads the content, from opening to closing.
    record Read() implements Access {}
  }

  /// What was read, or what was written when that is confirmed.
  public record Content(List<Long> numbers) {
    public Content {
      numbers = List.copyOf(numbers);
    }
  }

  private final List<Long> initial;

  /// Of a file that is empty at first.
  public ContentModel() {
    this(List.of());
  }

  public ContentModel(List<Long> initial) {
    this.initial = List.copyOf(initial);
  }

  @Override
  public List<Long> initial() {
    return initial;
  }

  @Override
  public Optional<List<Long>> step(List<Long> state, Access access, Optional<Content> result) {
    return switch (access) {
      case Access.Replace(long number) -> Optional.of(List.of(number));
      case Access.Append(long number) ->
          Optional.of(Stream.concat(state.stream(), Stream.of(number)).toList());
      case Access.Overwrite(int place, long number) -> {
        List<Long> after = new ArrayList<>(state);
        after.set(place, number);
        yield Optional.of(List.copyOf(after));
      }
      case Access.Read() ->
          result.isEmpty() || result.get().numbers().equals(state)
              ? Optional.of(state)
              : Optional.empty();
    };
  }
}
