package io.skerry.metadata.simulation;

import static io.skerry.proto.types.ErrorCode.LOCKED;
import static io.skerry.proto.types.ErrorCode.PERMISSION_DENIED;
import static io.skerry.proto.types.ErrorCode.SESSION_LOST;
import static io.skerry.proto.types.ErrorCode.TOO_MANY_LOCKS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.ReleaseLocks;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.model.session.LockFence;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A naive lock model that stores one state character per owner and byte. Files have only `BYTES`
/// bytes, the last of which represents all higher offsets.
final class ModelLocks {
  static final int BYTES = 24;

  /// Maximum number of locks on one file.
  static final int MAX_LOCKS_PER_FILE = 1_024;

  /// A session ID that is never issued.
  static final long UNKNOWN_SESSION = 1L << 40;

  private static final char NONE = '-';
  private static final char SHARED = 's';
  private static final char EXCLUSIVE = 'x';

  private final ModelWalk paths;
  private final Map<LockKey, char[]> bytes = new HashMap<>();
  private final Map<Long, Map<Long, Long>> fencingTokens = new TreeMap<>();
  private final Map<Long, Set<Long>> issuedTokens = new TreeMap<>();

  private record LockKey(long inode, Lock.Owner owner) {}

  /// Converts an inclusive range of model bytes to a lock range.
  static Lock.Range range(int first, int last) {
    return new Lock.Range(first, last == BYTES - 1 ? Long.MAX_VALUE : last);
  }

  private static int last(Lock.Range range) {
    return (int) Math.min(range.end(), BYTES - 1);
  }

  ModelLocks(ModelWalk paths) {
    this.paths = paths;
  }

  void acquire(AcquireLock c, Outcome outcome) {
    checkSession(c.request().owner().session());
    ModelNode node = ModelRules.requireRegular(paths.find(c.caller(), c.target()));
    boolean writes = c.request().exclusive() && c.request().owner().kind() == Lock.Kind.RANGE;
    FileTarget.OpenProof proof = c.target().openProof();
    boolean open =
        writes ? ModelRules.FOR_WRITE.contains(proof) : proof != FileTarget.OpenProof.NONE;
    boolean canWrite = ModelRules.isAllowed(c.caller(), node, 2);
    boolean readSuffices = !writes && ModelRules.isAllowed(c.caller(), node, 4);
    ModelRules.check(open || canWrite || readSuffices, PERMISSION_DENIED);
    checkNoConflict(node.id, c.request());
    grant(node.id, c.request(), outcome);
  }

  private void checkNoConflict(long inode, LockRequest request) {
    Lock.Range range = request.range();
    for (Map.Entry<LockKey, char[]> entry : bytes.entrySet()) {
      LockKey key = entry.getKey();
      boolean other =
          key.inode == inode
              && key.owner.kind() == request.owner().kind()
              && !key.owner.equals(request.owner());
      for (int i = (int) range.start(); other && i <= last(range); i++) {
        char state = entry.getValue()[i];
        ModelRules.check(state == NONE || (state == SHARED && !request.exclusive()), LOCKED);
      }
    }
  }

  private void grant(long inode, LockRequest request, Outcome outcome) {
    Lock.Range range = request.range();
    fill(inode, request.owner(), range, request.exclusive() ? EXCLUSIVE : SHARED);
    long fence = ModelTree.requireSuccess(outcome).ids().get(1);
    long session = request.owner().session();
    fencingTokens.computeIfAbsent(session, s -> new TreeMap<>()).putIfAbsent(inode, fence);
    issuedTokens.computeIfAbsent(session, s -> new TreeSet<>()).add(fence);
  }

  void release(ReleaseLocks c) {
    checkSession(c.owner().session());
    fill(c.inode().value(), c.owner(), c.range(), NONE);
    boolean allReleased =
        bytes.entrySet().stream()
            .filter(entry -> entry.getKey().inode == c.inode().value())
            .filter(entry -> entry.getKey().owner.session() == c.owner().session())
            .allMatch(entry -> new String(entry.getValue()).chars().allMatch(b -> b == NONE));
    if (allReleased) {
      fencingTokens.getOrDefault(c.owner().session(), new TreeMap<>()).remove(c.inode().value());
    }
  }

  static void checkSession(long session) {
    ModelRules.check(session != UNKNOWN_SESSION, SESSION_LOST);
  }

  private void fill(long inode, Lock.Owner owner, Lock.Range range, char state) {
    char[] before =
        bytes.computeIfAbsent(
            new LockKey(inode, owner), h -> String.valueOf(NONE).repeat(BYTES).toCharArray());
    char[] after = before.clone();
    Arrays.fill(after, (int) range.start(), last(range) + 1, state);
    int locks =
        bytes.entrySet().stream()
            .filter(entry -> entry.getKey().inode == inode)
            .mapToInt(entry -> count(entry.getValue()))
            .sum();
    ModelRules.check(locks - count(before) + count(after) <= MAX_LOCKS_PER_FILE, TOO_MANY_LOCKS);
    bytes.put(new LockKey(inode, owner), after);
  }

  /// Counts locks. A run of equal states is one lock.
  private static int count(char[] states) {
    int count = 0;
    for (int i = 0; i < BYTES; i++) {
      if (states[i] != NONE && (i == 0 || states[i] != states[i - 1])) {
        count++;
      }
    }
    return count;
  }

  void endSession(long session) {
    bytes.keySet().removeIf(key -> key.owner.session() == session);
    fencingTokens.remove(session);
    issuedTokens.remove(session);
  }

  boolean isTokenValid(long session, long token) {
    return fencingTokens.getOrDefault(session, Map.of()).containsValue(token);
  }

  /// Returns every fencing token ever issued to the session.
  List<Long> issuedTokens(long session) {
    return List.copyOf(issuedTokens.getOrDefault(session, Set.of()));
  }

  /// Asserts that the lock rows match the model and are fully coalesced.
  void assertMatches(MemoryStore store) {
    List<String> expected = new ArrayList<>();
    bytes.forEach((key, states) -> expected.addAll(runs(key, new String(states))));
    List<Lock> rows = store.all(Lock.class);
    List<String> actual = new ArrayList<>();
    rows.forEach(lock ->
        actual.add(format(lock.inode().value(), lock.owner(), lock.range(), lock.exclusive())));
    expected.sort(Comparator.naturalOrder());
    actual.sort(Comparator.naturalOrder());
    assertEquals(expected, actual);
    assertFencesMatch(store, rows);
  }

  private void assertFencesMatch(MemoryStore store, List<Lock> rows) {
    Map<Long, Integer> locksBySession = new TreeMap<>();
    Map<Long, Integer> locksByToken = new TreeMap<>();
    for (Lock lock : rows) {
      locksBySession.merge(lock.owner().session(), 1, Integer::sum);
      locksByToken.merge(lock.fencingToken(), 1, Integer::sum);
      assertEquals(
          fencingTokens.getOrDefault(lock.owner().session(), Map.of()).get(lock.inode().value()),
          lock.fencingToken());
    }
    Map<Long, Integer> recorded = new TreeMap<>();
    store.all(LockFence.class).forEach(row -> recorded.put(row.number(), row.locks()));
    assertEquals(locksByToken, recorded);
    for (Session session : store.all(Session.class)) {
      assertEquals(
          locksBySession.getOrDefault(session.id(), 0), session.locks(), session::toString);
    }
  }

  private static List<String> runs(LockKey key, String states) {
    List<String> runs = new ArrayList<>();
    int start = 0;
    for (int i = 1; i <= BYTES; i++) {
      if (i == BYTES || states.charAt(i) != states.charAt(start)) {
        if (states.charAt(start) != NONE) {
          boolean exclusive = states.charAt(start) == EXCLUSIVE;
          runs.add(format(key.inode, key.owner, range(start, i - 1), exclusive));
        }
        start = i;
      }
    }
    return runs;
  }

  private static String format(long inode, Lock.Owner owner, Lock.Range range, boolean exclusive) {
    return "%s of %s %s %b".formatted(new InodeId(inode), owner, range, exclusive);
  }
}
