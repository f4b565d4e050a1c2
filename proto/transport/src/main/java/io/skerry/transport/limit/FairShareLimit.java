package io.skerry.transport.limit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/// Divides a resource among users. One user may take three quarters of it. When it is exhausted,
/// the largest holder of the largest user is evicted in favor of smaller users. Thread-safe.
///
/// An evicted holder counts against its user until it has released everything, but causes no
/// further evictions until that user exceeds the capacity by an eighth. Each of the user's holders
/// could otherwise grow in turn while releases are slow.
public final class FairShareLimit {
  private final String name;
  private final long capacity;
  private final long maxPerUser;
  private final LimitListener listener;
  private final Map<String, User> users = new HashMap<>();
  private final AtomicLong used = new AtomicLong();
  private long usedByEvicted;

  /// The unit of eviction, usually a connection.
  public interface Holder {
    /// Returns the user to charge, which must not change.
    String user();

    /// Starts releasing everything. Called on any thread; must not block.
    void evict();
  }

  private static final class User {
    /// Oldest first.
    private final Map<Holder, Share> shares = new LinkedHashMap<>();

    private long used;
    private long usedByEvicted;

    long evictable() {
      return used - usedByEvicted;
    }
  }

  private static final class Share {
    private long used;
    private boolean evicted;
  }

  /// @param name identifies the limit in metrics, logs and errors
  public FairShareLimit(String name, long capacity, LimitListener listener) {
    this.name = name;
    this.capacity = capacity;
    this.maxPerUser = capacity - capacity / 4;
    this.listener = listener;
    listener.onCreated(name, capacity, used::get);
  }

  /// Takes one unit. If none is free, evicts from a user who would otherwise keep at least twice as
  /// many; the margin stops similar users from evicting each other in turn.
  public boolean tryAcquire(Holder holder) {
    boolean admitted;
    List<Holder> victims = List.of();
    synchronized (this) {
      long wanted = usedBy(holder.user()) + 1;
      admitted = wanted <= maxPerUser && (used() < capacity || canDisplace(wanted));
      if (admitted) {
        victims = update(holder, 1);
      }
    }
    victims.forEach(this::evict);
    return report(admitted, holder.user());
  }

  private boolean canDisplace(long wanted) {
    return used() < 2 * capacity && users.values().stream().anyMatch(it -> it.used >= 2 * wanted);
  }

  /// Returns whether a user may start work whose size is not known yet. Once three quarters of the
  /// capacity are in use, only users with less than an equal share may.
  public boolean admits(String user) {
    return used() < maxPerUser || report(isBelowEqualShare(user), user);
  }

  private synchronized boolean isBelowEqualShare(String user) {
    return usedBy(user) * users.size() < maxPerUser;
  }

  /// Records usage that cannot be refused, and evicts holders, possibly this one, until the total
  /// fits.
  ///
  /// @param amount negative to release
  public void add(Holder holder, long amount) {
    update(holder, amount).forEach(this::evict);
  }

  /// Returns the total of all users.
  public long used() {
    return used.get();
  }

  /// Returns the error message for a user who was refused.
  public String refusal(String user) {
    return "user %s has reached this server's limit on %s".formatted(user, name)
        + "; run fewer clients or requests at once, or ask an administrator";
  }

  private long usedBy(String user) {
    User known = users.get(user);
    return known == null ? 0 : known.used;
  }

  /// Returns the holders to evict once the lock is released.
  private synchronized List<Holder> update(Holder holder, long amount) {
    User user = users.computeIfAbsent(holder.user(), any -> new User());
    Share share = user.shares.computeIfAbsent(holder, any -> new Share());
    share.used += amount;
    user.used += amount;
    used.addAndGet(amount);
    if (share.evicted) {
      user.usedByEvicted += amount;
      usedByEvicted += amount;
    }
    if (share.used == 0) {
      user.shares.remove(holder);
    }
    if (user.shares.isEmpty()) {
      users.remove(holder.user());
    }
    List<Holder> victims = new ArrayList<>();
    while (used() - usedByEvicted > capacity) {
      victims.add(markVictim());
    }
    if (amount > 0 && !share.evicted && user.used > capacity + capacity / 8) {
      markEvicted(user, share);
      victims.add(holder);
    }
    return victims;
  }

  private Holder markVictim() {
    User user = Collections.max(users.values(), Comparator.comparingLong(User::evictable));
    Map.Entry<Holder, Share> victim =
        Collections.max(
            user.shares.entrySet(),
            Comparator.comparingLong(it -> it.getValue().evicted ? 0 : it.getValue().used));
    markEvicted(user, victim.getValue());
    return victim.getKey();
  }

  private void markEvicted(User user, Share share) {
    share.evicted = true;
    user.usedByEvicted += share.used;
    usedByEvicted += share.used;
  }

  private void evict(Holder victim) {
    victim.evict();
    listener.onExceeded(name, victim.user());
  }

  private boolean report(boolean admitted, String user) {
    if (!admitted) {
      listener.onExceeded(name, user);
    }
    return admitted;
  }
}
