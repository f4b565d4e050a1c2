package io.skerry.testkit.history;

import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The text format of a directory history. Each line is one event, `client invoked completed
/// operation -> result`, with `-` as the completion time if the outcome is unknown.
public final class NameHistory {
  private NameHistory() {}

  public static String format(List<Event<NameOperation, NameResult>> events) {
    return events.stream()
        .map(NameHistory::formatEvent)
        .collect(Collectors.joining("\n", "", "\n"));
  }

  /// @throws IllegalArgumentException if a line is malformed
  public static List<Event<NameOperation, NameResult>> parse(String text) {
    List<Event<NameOperation, NameResult>> events = new ArrayList<>();
    text.lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .forEach(line -> events.add(parseEvent(line)));
    return events;
  }

  private static String formatEvent(Event<NameOperation, NameResult> event) {
    return "%d %d %s %s -> %s"
        .formatted(
            event.client(),
            event.invoked(),
            event.completed() == Event.NEVER ? "-" : Long.toString(event.completed()),
            toText(event.operation()),
            event.result().map(NameHistory::toText).orElse("unknown"));
  }

  private static String toText(NameOperation operation) {
    return switch (operation) {
      case NameOperation.Create(String name) -> "make " + name;
      case NameOperation.Remove(String name) -> "remove " + name;
      case NameOperation.Move(String source, String target) -> "move " + source + ' ' + target;
      case NameOperation.Lookup(String name) -> "look " + name;
      case NameOperation.Enumerate() -> "list";
    };
  }

  private static String toText(NameResult result) {
    return switch (result) {
      case NameResult.Done() -> "done";
      case NameResult.Found(long inode) -> "inode " + inode;
      case NameResult.Refused(ErrorCode code) -> "refused " + code;
      case NameResult.Listed(SortedMap<String, Long> inodes) ->
          inodes.entrySet().stream()
              .map(entry -> entry.getKey() + '=' + entry.getValue())
              .collect(Collectors.joining(" ", "listed ", ""))
              .strip();
    };
  }

  private static Event<NameOperation, NameResult> parseEvent(String line) {
    String[] halves = line.split(" -> ", -1);
    String[] tokens = halves[0].split(" ", -1);
    if (halves.length != 2 || tokens.length < 4) {
      throw new IllegalArgumentException("not an event: " + line);
    }
    Optional<NameResult> result = parseResult(halves[1].split(" ", -1), line);
    return new Event<>(
        Integer.parseInt(tokens[0]),
        parseOperation(tokens, line),
        result,
        Long.parseLong(tokens[1]),
        tokens[2].equals("-") ? Event.NEVER : Long.parseLong(tokens[2]));
  }

  private static NameOperation parseOperation(String[] tokens, String line) {
    return switch (tokens[3] + '/' + (tokens.length - 4)) {
      case "make/1" -> new NameOperation.Create(tokens[4]);
      case "remove/1" -> new NameOperation.Remove(tokens[4]);
      case "move/2" -> new NameOperation.Move(tokens[4], tokens[5]);
      case "look/1" -> new NameOperation.Lookup(tokens[4]);
      case "list/0" -> new NameOperation.Enumerate();
      default -> throw new IllegalArgumentException("no such operation: " + line);
    };
  }

  private static Optional<NameResult> parseResult(String[] tokens, String line) {
    return switch (tokens[0]) {
      case "unknown" -> Optional.empty();
      case "done" -> Optional.of(new NameResult.Done());
      case "inode" -> Optional.of(new NameResult.Found(Long.parseLong(tokens[1])));
      case "refused" -> Optional.of(new NameResult.Refused(ErrorCode.valueOf(tokens[1])));
      case "listed" -> Optional.of(parseListing(tokens));
      default -> throw new IllegalArgumentException("no such result: " + line);
    };
  }

  private static NameResult parseListing(String[] tokens) {
    SortedMap<String, Long> inodes = new TreeMap<>();
    for (int i = 1; i < tokens.length; i++) {
      int equals = tokens[i].indexOf('=');
      inodes.put(tokens[i].substring(0, equals), Long.parseLong(tokens[i].substring(equals + 1)));
    }
    return new NameResult.Listed(inodes);
  }
}
