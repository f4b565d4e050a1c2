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

/// Chooses the server for each attempt of one call: the last leader hint if there is one, otherwise
/// round-robin.
final class LeaderSearch {
  private final List<String> row;
  private final Set<String> asked = new LinkedHashSet<>();
  private final Set<String> hopeless = new LinkedHashSet<>();
  private final Map<String, Integer> silences = new HashMap<>();

  /// The leader that each server reported in its last response.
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

  /// Returns how often a server has timed out, capped at three. Its timeout grows each time,
  /// because a large response may be crossing a slow link.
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
      // keep the round-robin position, so that a wrong hint cannot starve other servers
      next = pointed; 
      return;
    }
    position = (position + 1) % row.size();
    if (row.get(position).equals(server)) {
      position = (position + 1) % row.size(); // just tried because of a hint
    }
    next = row.get(position);
  }

  /// Records why an attempt failed, if a specific reason is known.
  void noticed(String server, Optional<String> reason) {
    reason.ifPresent(it -> reasons.put(server, it));
  }

  /// Returns the recorded reasons as sentences, each with a leading space.
  String reasons() {
    return reasons.entrySet().stream()
        .map(it -> ' ' + it.getKey() + ": " + it.getValue() + '.')
        .collect(Collectors.joining());
  }

  /// Returns whether every server failed in a way that retrying will not fix.
  boolean allHopeless() {
    return hopeless.containsAll(row);
  }

  /// Returns a server that others report as leader but that does not respond to this client.
  Optional<String> silentLeader() {
    return named.values().stream()
        .filter(it -> asked.contains(it) && !named.containsKey(it))
        .findAny();
  }

  /// Returns the reason in the last RETRY or BUSY response.
  Optional<String> postponed() {
    return postponed;
  }

  String asked() {
    return String.join(", ", asked);
  }
}
