package io.skerry.client.metadata;

import com.google.protobuf.Message;
import io.skerry.proto.rpc.Delegated;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What kept answers hang on, by the marks under which the service delegates it. Guarded by the
/// cache.
final class Marks {
  /// Marks told to be forgotten with one renewal.
  private static final int FORGOTTEN_MAX = 10_000;

  private final Map<Long, Held> held = new HashMap<>();

  /// Marks that nothing hangs on any more, with their last grant; for the service to know.
  private final Map<Long, Long> forgotten = new LinkedHashMap<>();

  private static final class Held {
    private final Set<Message> questions = new HashSet<>();
    private long grant;
  }

  void hang(long mark, Message question, long grant) {
    Held known = held.computeIfAbsent(mark, any -> new Held());
    known.questions.add(question);
    known.grant = Math.max(known.grant, grant);
    forgotten.remove(mark);
  }

  void release(Collection<Long> marks, Message question) {
    for (long mark : marks) {
      Held known = held.get(mark);
      if (known != null && known.questions.remove(question) && known.questions.isEmpty()) {
        held.remove(mark);
        forgotten.put(mark, known.grant);
      }
    }
  }

  /// Questions whose answers hang on a mark.
  List<Message> questions(long mark) {
    Held known = held.get(mark);
    return known == null ? List.of() : List.copyOf(known.questions);
  }

  /// Some marks that have been forgotten, with their last grants; they are not told again.
  Map<Long, Long> takeForgotten() {
    Map<Long, Long> taken = new HashMap<>();
    Iterator<Map.Entry<Long, Long>> next = forgotten.entrySet().iterator();
    while (next.hasNext() && taken.size() < FORGOTTEN_MAX) {
      Map.Entry<Long, Long> one = next.next();
      taken.put(one.getKey(), one.getValue());
      next.remove();
    }
    return taken;
  }

  /// The same for those of these marks that have been forgotten.
  Map<Long, Long> takeForgotten(Collection<Long> marks) {
    Map<Long, Long> taken = new HashMap<>();
    for (long mark : marks) {
      Long grant = forgotten.remove(mark);
      if (grant != null) {
        taken.put(mark, grant);
      }
    }
    return taken;
  }

  /// As the service is told of them.
  static List<Delegated> byGrant(Map<Long, Long> marks) {
    Map<Long, Delegated.Builder> byGrant = new HashMap<>();
    marks.forEach(
        (mark, last) ->
            byGrant
                .computeIfAbsent(last, grant -> Delegated.newBuilder().setNumber(grant))
                .addInodes(mark));
    return byGrant.values().stream().map(Delegated.Builder::build).toList();
  }

  void clear() {
    held.clear();
    forgotten.clear();
  }
}
