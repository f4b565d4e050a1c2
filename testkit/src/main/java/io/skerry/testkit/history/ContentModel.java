package io.skerry.testkit.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Models a file as a list of numbered records that are written whole. Each operation spans from
/// open to close, so linearizability of this model is close-to-open consistency.
public final class ContentModel
    implements SequentialModel<List<Long>, ContentModel.Access, ContentModel.Content> {
  /// An operation on the file.
  public sealed interface Access {
    /// Replaces the file's data with one record.
    record Replace(long number) implements Access {}

    /// Appends one record.
    record Append(long number) implements Access {}

    /// Overwrites the record at a zero-based index.
    record Overwrite(int index, long number) implements Access {}

    /// Reads the whole file.
    record Read() implements Access {}
  }

  /// The record numbers returned by a read or acknowledged by a write.
  public record Content(List<Long> numbers) {
    public Content {
      numbers = List.copyOf(numbers);
    }
  }

  private final List<Long> initial;

  /// Creates the model of an initially empty file.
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
      case Access.Overwrite(int index, long number) -> {
        List<Long> after = new ArrayList<>(state);
        after.set(index, number);
        yield Optional.of(List.copyOf(after));
      }
      case Access.Read() ->
          result.isEmpty() || result.get().numbers().equals(state)
              ? Optional.of(state)
              : Optional.empty();
    };
  }
}
