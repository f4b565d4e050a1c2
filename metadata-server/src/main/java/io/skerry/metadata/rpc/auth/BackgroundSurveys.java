package io.skerry.metadata.rpc.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.permission.TreeSurvey;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [TreeSurvey]s of large trees on the local replicas, while their clients retry.
/// Thread-safe.
final class BackgroundSurveys implements TreeSurvey.Source {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundSurveys.class);
  private static final int MAX_SURVEYS = 256;

  /// More would compete with requests for the disk.
  private static final int MAX_RUNNING = 2;

  /// Longer than a client's backoff between attempts.
  private static final Duration TTL = Duration.ofSeconds(20);

  private final IntFunction<GroupReplica> replicas;
  private final Set<RowKey<Inode>> running = new HashSet<>();
  private final Cache<RowKey<Inode>, TreeSurvey> finished =
      Caffeine.newBuilder().maximumSize(MAX_SURVEYS).expireAfterWrite(TTL).build();

  /// @param replicas returns the metadata group of a namespace
  BackgroundSurveys(IntFunction<GroupReplica> replicas) {
    this.replicas = replicas;
  }

  @Override
  public Optional<TreeSurvey> take(RowKey<Inode> tree) {
    return Optional.ofNullable(finished.asMap().remove(tree));
  }

  @Override
  public void resume(TreeSurvey survey) {
    RowKey<Inode> key = Inode.key(survey.namespace(), survey.tree());
    synchronized (running) {
      if (running.size() < MAX_RUNNING && running.add(key)) {
        Thread.ofVirtual().name("tree-survey").start(() -> run(key, survey));
      }
    }
  }

  @Override
  public void keep(TreeSurvey survey) {
    finished.put(Inode.key(survey.namespace(), survey.tree()), survey);
  }

  private void run(RowKey<Inode> key, TreeSurvey start) {
    try {
      GroupReplica replica = replicas.apply(start.namespace());
      TreeSurvey survey = start;
      do {
        survey = replica.readApplied(survey::step);
      } while (!replica.readApplied(survey::isFinished));
      finished.put(key, survey);
    } catch (RuntimeException e) {
      LOG.atDebug().setCause(e).log("tree survey abandoned"); // the client's retry starts it again
    } finally {
      synchronized (running) {
        running.remove(key);
      }
    }
  }
}
