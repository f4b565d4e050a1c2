package io.skerry.fuse.protocol;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

/// Tracks the requests of a hard mount so that their callers can be killed. The kernel holds even a
/// killed process until its request has a reply, so such a request is *abandoned*: it gets an early
/// error, while its handler continues, because interrupting a commit would lose writes (ADR 0039).
/// Thread-safe.
final class PendingRequests {
  /// Requests that no process waits for.
  private static final Set<Opcode> BACKGROUND = EnumSet.of(Opcode.RELEASE, Opcode.RELEASEDIR);

  /// By request ID, in order of arrival.
  private final Map<Long, Request> pending = new LinkedHashMap<>();

  private final Map<Long, Request> abandoned = new HashMap<>();
  private long arrivals;
  private long arrivalsAtLastCheck;

  /// @param channel where the request was read, which is where the kernel expects its reply
  record Request(RequestHeader header, FuseChannel channel, long arrival) {}

  synchronized void add(RequestHeader header, FuseChannel channel) {
    pending.put(header.unique(), new Request(header, channel, arrivals++));
  }

  /// Records that a handler has finished, and returns whether its request was abandoned.
  synchronized boolean remove(long unique) {
    pending.remove(unique);
    boolean wasAbandoned = abandoned.remove(unique) != null;
    if (wasAbandoned) {
      notifyAll();
    }
    return wasAbandoned;
  }

  /// Abandons and returns the requests of killed threads that were already pending at the previous
  /// call.
  List<Request> abandonKilled(IntPredicate isKilled) {
    List<Request> killed = new ArrayList<>();
    for (Request request : overdue()) {
      boolean awaited = Opcode.of(request.header().opcode()).filter(BACKGROUND::contains).isEmpty();
      if (awaited && isKilled.test(request.header().pid()) && tryAbandon(request)) {
        killed.add(request);
      }
    }
    return killed;
  }

  private synchronized List<Request> overdue() {
    long limit = arrivalsAtLastCheck;
    arrivalsAtLastCheck = arrivals;
    return pending.values().stream().takeWhile(request -> request.arrival() < limit).toList();
  }

  private synchronized boolean tryAbandon(Request request) {
    long unique = request.header().unique();
    return pending.containsKey(unique) && abandoned.putIfAbsent(unique, request) == null;
  }

  /// Waits for earlier abandoned requests on the same node, which the kernel considers complete.
  /// Otherwise a late truncation, for example, could destroy newer data.
  synchronized void awaitPredecessors(long unique) throws InterruptedException {
    Request request = pending.get(unique);
    while (request != null
        && !abandoned.isEmpty()
        && abandoned.values().stream().anyMatch(other -> precedes(other, request))) {
      wait();
    }
  }

  /// Reads are exempt, so that a file on unreachable storage nodes can still be examined or
  /// removed.
  private static boolean precedes(Request earlier, Request later) {
    return earlier.arrival() < later.arrival()
        && earlier.header().node() == later.header().node()
        && earlier.header().opcode() != Opcode.READ.number();
  }
}
