package io.skerry.client.internal.rpc;

import io.skerry.client.internal.rpc.RetryDecision.Next;
import io.skerry.proto.types.ErrorCode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The order in which one call asks the servers: where the last one pointed, else the next in the
/// row.
final class LeaderSearch {
  private final List<String> row;
  private final Set<String> asked = new LinkedHashSet<>();
  private final Set<String> hopeless = new LinkedHashSet<>();
  private final Map<String, Integer> silences = new HashMap<>();

  /// Whom each server has named as leader in its last answer.
  private final Map<String, String> named = new HashMap<>();

  private final Map<String, String> reasons = new LinkedHashMap<>();
  private int position;
  private String next;
  private Optional<String> postponed = Optional.empty();

  LeaderSearch(List<String> row) {
    this.row = row;
    this.next = row.get(0);
  }

  String next() {
    asked.add(next);
    return next;
  }

  /// How often a server has been silent, three at most. Its answer may be a large one on a slow
  /// line: it gets more time with each.
  int silences(String server) {
    return Math.min(3, silences.getOrDefault(server, 0));
  }

  void failed(String server, RetryDecision verdict) {
    if (verdict.code() == ErrorCode.UNAVAILABLE) {
      named.remove(server);
    } else {
      named.put(server, verdict.leader().orElse(server));
    }
    if (verdict.code() == ErrorCode.UNAVAILABLE && verdict.mayHaveRun()) {
      silences.merge(server, 1, Integer::sum);
    }
    if (verdict.next() == Next.OTHER_SERVER_ONCE) {
      hopeless.add(server);
    } else {
      hopeless.remove(server);
    }
    if (verdict.next() == Next.SAME_SERVER) {
      postponed = Optional.of(verdict.message()).filter(reason -> !reason.isEmpty());
      return;
    }
    String pointed = verdict.leader().orElse(server);
    if (!pointed.equals(server)) {
      if (!row.contains(pointed)) {
        row.add(pointed);
      }
      next = pointed; // the row goes on where it was, or a wrong hint would hide the rest of it
      return;
    }
    position = (position + 1) % row.size();
    if (row.get(position).equals(server)) {
      position = (position + 1) % row.size(); // a hint has led there just now
    }
    next = row.get(position);
  }

  /// Notes why an attempt has failed, if more is known than that it gave no answer.
  void noticed(String server, Optional<String> reason) {
    reason.ifPresent(it -> reasons.put(server, it));
  }

  /// A sentence for each of those, with a space before it.
  String reasons() {
    return reasons.entrySet().stream()
        .map(it -> ' ' + it.getKey() + ": " + it.getValue() + '.')
        .collect(Collectors.joining());
  }

  /// Whether every server of the row failed in a way that waiting does not mend.
  boolean allHopeless() {
    return hopeless.containsAll(row);
  }

  /// One that others still follow, and that gives no answer here.
  Optional<String> silentLeader() {
    return named.values().stream()
        .filter(it -> asked.contains(it) && !named.containsKey(it))
        .findAny();
  }

  /// Why a server has said last that it will answer later.
  Optional<String> postponed() {
    return postponed;
  }

  String asked() {
    return String.join(", ", asked);
  }
}
