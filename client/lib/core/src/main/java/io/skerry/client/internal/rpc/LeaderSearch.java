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
  private final List<String> candidates;
  private final Set<String> tried = new LinkedHashSet<>();
  private final Set<String> failedPermanently = new LinkedHashSet<>();
  private final Map<String, Integer> timeouts = new HashMap<>();

  /// The leader that each server reported in its last response.
  private final Map<String, String> reportedLeaders = new HashMap<>();

  private final Map<String, String> reasons = new LinkedHashMap<>();
  private int position;
  private Optional<String> busyReason = Optional.empty();
  private boolean lastWasBusy;
  private String next;
  private Optional<String> retryReason = Optional.empty();

  LeaderSearch(List<String> candidates) {
    this.candidates = candidates;
    this.next = candidates.get(0);
  }

  String next() {
    tried.add(next);
    return next;
  }

  /// Returns how often a server has timed out, capped at three. Its timeout grows each time,
  /// because a large response may be crossing a slow link.
  int timeoutCount(String server) {
    return Math.min(3, timeouts.getOrDefault(server, 0));
  }

  void recordFailure(String server, RetryDecision decision) {
    if (decision.code() == ErrorCode.BUSY) {
      busyReason = Optional.of(decision.message());
    } else if (!lastWasBusy) {
      busyReason = Optional.empty();
    }
    lastWasBusy = decision.code() == ErrorCode.BUSY;
    if (decision.code() == ErrorCode.UNAVAILABLE) {
      reportedLeaders.remove(server);
    } else {
      reportedLeaders.put(server, decision.leader().orElse(server));
    }
    if (decision.code() == ErrorCode.UNAVAILABLE && decision.mayHaveRun()) {
      timeouts.merge(server, 1, Integer::sum);
    }
    if (decision.next() == Next.OTHER_SERVER_ONCE) {
      failedPermanently.add(server);
    } else {
      failedPermanently.remove(server);
    }
    if (decision.next() == Next.SAME_SERVER) {
      retryReason = Optional.of(decision.message()).filter(reason -> !reason.isEmpty());
      return;
    }
    String hinted = decision.leader().orElse(server);
    if (!hinted.equals(server)) {
      if (!candidates.contains(hinted)) {
        candidates.add(hinted);
      }
      // keep the round-robin position, so that a wrong hint cannot starve other servers
      next = hinted;
      return;
    }
    position = (position + 1) % candidates.size();
    if (candidates.get(position).equals(server)) {
      position = (position + 1) % candidates.size(); // just tried because of a hint
    }
    next = candidates.get(position);
  }

  /// Records why an attempt failed, if a specific reason is known.
  void recordReason(String server, Optional<String> reason) {
    reason.ifPresent(it -> reasons.put(server, it));
  }

  /// Returns the recorded reasons as sentences, each with a leading space.
  String reasons() {
    return reasons.entrySet().stream()
        .map(it -> ' ' + it.getKey() + ": " + it.getValue() + '.')
        .collect(Collectors.joining());
  }

  /// Returns whether every server failed in a way that retrying will not fix.
  boolean allFailedPermanently() {
    return failedPermanently.containsAll(candidates);
  }

  /// Returns a server that others report as leader but that does not respond to this client.
  Optional<String> unreachableLeader() {
    return reportedLeaders.values().stream()
        .filter(it -> tried.contains(it) && !reportedLeaders.containsKey(it))
        .findAny();
  }

  /// Returns the reason in the last RETRY or BUSY response.
  Optional<String> retryReason() {
    return retryReason;
  }

  /// Returns the reason if one of the last two attempts got BUSY. The deadline usually cuts the
  /// last one short.
  Optional<String> busyReason() {
    return busyReason;
  }

  String triedServers() {
    return String.join(", ", tried);
  }
}
