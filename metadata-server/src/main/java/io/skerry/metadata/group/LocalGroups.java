package io.skerry.metadata.group;

import io.skerry.metadata.raft.GroupReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/// This server's replicas: group 0 and the data groups, of which more may come and none goes.
public final class LocalGroups implements AutoCloseable {

  private final GroupReplica root;
  private final IntSupplier last;
  private final Duration timeout;
  private final List<Consumer<GroupReplica>> preparations = new ArrayList<>();

  /// By their numbers.
  private volatile List<GroupReplica> replicas;

  private volatile boolean closed;

  /// What is waited on. Not this object: an opening holds that, on a disk that hangs for ever.
  private final Object news = new Object();

  /// @param last the highest number of a group, as group 0 has it here
  /// @param timeout with a group that is being opened
  public LocalGroups(GroupReplica root, IntSupplier last, Duration timeout) {
    this.root = root;
    this.last = last;
    this.timeout = timeout;
    this.replicas = List.of(root);
  }

  public GroupReplica root() {
    return root;
  }

  /// Every group that group 0 knows here, itself first. Waits for one that is being opened: who
  /// left it out would take copies for unneeded that its files need.
  ///
  /// @throws IllegalStateException if it is not opened in time
  public List<GroupReplica> all() {
    int wanted = last.getAsInt();
    if (replicas.size() <= wanted) {
      awaitOpened(wanted);
    }
    return replicas;
  }

  /// The same without group 0.
  public List<GroupReplica> data() {
    List<GroupReplica> all = all();
    return all.subList(1, all.size());
  }

  /// One that is open; never waits.
  public Optional<GroupReplica> group(int number) {
    List<GroupReplica> open = replicas;
    return number >= 0 && number < open.size() ? Optional.of(open.get(number)) : Optional.empty();
  }

  /// Does something for every replica, those to come included, before anybody else sees those.
  ///
  /// @param preparation must not ask for [#all]
  public synchronized void prepare(Consumer<GroupReplica> preparation) {
    replicas.forEach(preparation);
    preparations.add(preparation);
  }

  /// The same for those of data groups.
  public void prepareData(Consumer<GroupReplica> preparation) {
    prepare(
        replica -> {
          if (replica.group() != root.group()) {
            preparation.accept(replica);
          }
        });
  }

  /// Opens those that are missing up to a number.
  public synchronized void openUpTo(int number, IntFunction<GroupReplica> opener) {
    while (!closed && replicas.size() <= number) {
      GroupReplica replica = opener.apply(replicas.size());
      preparations.forEach(preparation -> preparation.accept(replica));
      replicas = Stream.concat(replicas.stream(), Stream.of(replica)).toList();
      tell();
    }
  }

  private void tell() {
    synchronized (news) {
      news.notifyAll();
    }
  }

  private void awaitOpened(int number) {
    long end = System.nanoTime() + timeout.toNanos();
    try {
      synchronized (news) {
        while (replicas.size() <= number) {
          long left = end - System.nanoTime();
          if (closed || left <= 0) {
            throw new IllegalStateException("group " + number + " is not open here");
          }
          TimeUnit.NANOSECONDS.timedWait(news, left);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while group " + number + " was opened", e);
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    tell();
    replicas.reversed().forEach(GroupReplica::close);
  }
}
