package io.skerry.metadata.server;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.skerry.metadata.membership.CompactionReport;
import io.skerry.metadata.membership.Convergence;
import io.skerry.metadata.membership.Convergences;
import io.skerry.metadata.membership.Groups;
import io.skerry.metadata.membership.HealthCheck;
import io.skerry.metadata.membership.PerGroup;
import io.skerry.metadata.membership.VoterSteps;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.raft.FeedWaits;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.LockWaits;
import io.skerry.metadata.raft.LoopMeter;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.raft.delegation.DelegationTable;
import io.skerry.metadata.rpc.Grants;
import io.skerry.metadata.rpc.LoadGate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;

/// The figures of this server, for Prometheus.
final class Metrics implements AutoCloseable {
  private static final double NANOS_PER_SECOND = 1e9;

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics collector = new JvmGcMetrics();

  /// What counters are read from; the registry itself would let it be collected.
  private final List<LongSupplier> sources = new ArrayList<>();

  Metrics(
      Groups groups,
      Convergences convergences,
      Grants grants,
      LoadGate gate,
      PerGroup<VoterSteps> voters) {
    new JvmMemoryMetrics().bindTo(registry);
    collector.bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ClassLoaderMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    groups.prepare(
        replica -> {
          bind(replica);
          bindVoters(voters.of(replica));
          convergences.group(replica.group()).ifPresent(this::bindConvergence);
        });
    Gauge.builder("skerry.calls.active", gate, LoadGate::calls)
        .description("Calls that are being answered")
        .register(registry);
    FunctionCounter.builder("skerry.receipts.refused", grants, Grants::receiptsRefused)
        .description("Receipts shown in commits that did not verify")
        .register(registry);
  }

  /// What `skerry health` says, at the leader of group 0; the others have no such figures.
  void bindHealth(GroupReplica root, HealthCheck health) {
    HealthFigures figures = new HealthFigures(root, health);
    figure("skerry.health.status", "0 ok, 1 degraded, 2 failed", figures, Metrics::severity);
    figure("skerry.health.problems", "Problems that it names", figures, it -> it.problems().size());
    figure("skerry.health.debts", "Copies still to be made", figures, HealthCheck.Report::debts);
  }

  private static double severity(HealthCheck.Report report) {
    return switch (report.status()) {
      case OK -> 0;
      case DEGRADED -> 1;
      case FAILED -> 2;
    };
  }

  private void figure(
      String name,
      String text,
      HealthFigures figures,
      ToDoubleFunction<HealthCheck.Report> figure) {
    Gauge.builder(name, figures, it -> it.figure(figure))
        .description(text)
        .strongReference(true)
        .register(registry);
  }

  private void bind(GroupReplica replica) {
    Tags tags = Tags.of("group", Integer.toString(replica.group()));
    Gauge.builder("skerry.group.leading", replica, one -> one.leading() ? 1 : 0)
        .description("1 where this server leads the group")
        .tags(tags)
        .register(registry);
    Gauge.builder("skerry.group.applied.index", replica, GroupReplica::appliedIndex)
        .description("Raft index of the last entry applied here")
        .tags(tags)
        .register(registry);
    Gauge.builder("skerry.group.term", replica, GroupReplica::term)
        .description("Raft term of the group as known here")
        .tags(tags)
        .register(registry);
    Gauge.builder("skerry.group.voters", replica, one -> one.members().size())
        .description("Voters of the group as known here")
        .tags(tags)
        .register(registry);
    Gauge.builder("skerry.group.learners", replica, one -> one.learners().size())
        .description("Metadata servers that follow the group without a vote")
        .tags(tags)
        .register(registry);
    Gauge.builder("skerry.locks.waiting", replica.lockWaits(), LockWaits::count)
        .description("Clients that wait for locks; at the leader")
        .tags(tags)
        .register(registry);
    Gauge.builder("skerry.inline.bytes", replica, Metrics::inlineBytes)
        .description("Contents of small files that the group keeps itself, sealed")
        .tags(tags)
        .register(registry);
    bindLoop(replica, tags);
    bindReads(replica, tags);
    bindDelegations(replica.delegations(), tags);
    bindFeeds(replica, tags);
    Gauge.builder("skerry.compaction.waiting", replica, CompactionReport::count)
        .description("Stretches of files in many pieces that wait for workers, up to 10,000")
        .tags(tags)
        .register(registry);
  }

  private void bindFeeds(GroupReplica replica, Tags tags) {
    Gauge.builder("skerry.feed.events", replica, Metrics::feedEvents)
        .description("Events kept in the change feeds of the group's namespaces")
        .tags(tags)
        .register(registry);
    FeedWaits waits = replica.feedWaits();
    Gauge.builder("skerry.feed.readers", waits, FeedWaits::readers)
        .description("Calls that read change feeds or wait for events; at the leader")
        .tags(tags)
        .register(registry);
    Gauge.builder("skerry.feed.behind", waits, FeedWaits::behind)
        .description("Events that waited for the slowest reader of the last ten seconds or so")
        .tags(tags)
        .register(registry);
    count("skerry.feed.places.lost", "Readers that came too late", tags, waits::lost);
  }

  private static double inlineBytes(GroupReplica replica) {
    try (View view = replica.appliedView()) {
      return view.get(Counter.key(Counter.Kind.INLINE_BYTES, 0)).map(Counter::last).orElse(0L);
    }
  }

  private static double feedEvents(GroupReplica replica) {
    try (View view = replica.appliedView()) {
      return view.scan(Namespace.all(), Integer.MAX_VALUE).stream()
          .mapToLong(namespace -> FeedRetention.Extent.of(view, namespace.id()).kept())
          .sum();
    }
  }

  private void bindDelegations(DelegationTable table, Tags tags) {
    Gauge.builder("skerry.delegations.leases", table, it -> it.counts().leases())
        .description("Clients that keep answers in memory")
        .tags(tags)
        .register(registry);
    Gauge.builder("skerry.delegations.inodes", table, it -> it.counts().held())
        .description("Inodes that they hold, counted for each client")
        .tags(tags)
        .register(registry);
    String name = "skerry.delegations.";
    count(name + "granted", "Answers to be kept", tags, () -> table.counts().granted());
    count(name + "recalls", "Requests to forget", tags, () -> table.counts().recalls());
    count(name + "waits", "Commands that waited for clients", tags, () -> table.counts().waited());
  }

  private void bindConvergence(Convergence one) {
    Tags tags = Tags.of("group", Integer.toString(one.group()));
    Gauge.builder("skerry.divergent", one, Convergence::divergent)
        .description(
            "Placement groups on storage nodes that differ from the metadata; at the leader")
        .tags(tags)
        .register(registry);
    Gauge.builder("skerry.uncompared", one, Convergence::uncompared)
        .description("Placement groups on storage nodes not compared for long; at the leader")
        .tags(tags)
        .register(registry);
    count("skerry.digests.compared", "Digests of storage nodes compared", tags, one::compared);
  }

  private void bindVoters(VoterSteps steps) {
    Tags tags = Tags.of("group", Integer.toString(steps.group()));
    Gauge.builder("skerry.group.voters.changing", steps, VoterSteps::changing)
        .description("1 while this leader changes the group's voters, 2 if that takes long")
        .tags(tags)
        .register(registry);
    String name = "skerry.group.voters.changes";
    String text = "Changes of the group's voters, by how they ended";
    count(name, text, tags.and("result", "made"), steps::made);
    count(name, text, tags.and("result", "failed"), steps::failed);
  }

  private void bindLoop(GroupReplica replica, Tags tags) {
    LoopMeter meter = replica.meter();
    Gauge.builder("skerry.commit.queue", replica, GroupReplica::queued)
        .description("Commands that wait for the commit loop")
        .tags(tags)
        .register(registry);
    count("skerry.commit.batches", "Batches that were decided", tags, meter::batches);
    count("skerry.commit.commands", "Commands in these batches", tags, meter::commands);
    count("skerry.commit.bytes", "Bytes of their log entries", tags, meter::bytes);
    seconds(
        "skerry.commit.waiting", "Wait of each batch's first command", tags, meter::waitingNanos);
    seconds("skerry.commit.execution", "Executing batches", tags, meter::executionNanos);
    seconds(
        "skerry.commit.replication",
        "From proposing a batch until it is applied here",
        tags,
        meter::replicationNanos);
  }

  private void bindReads(GroupReplica replica, Tags tags) {
    String name = "skerry.reads";
    String text = "Reads, by what they waited for; recent ones may be a little old";
    count(name, text, tags.and("waited", "nothing"), () -> replica.reads().atOnce());
    count(name, text, tags.and("waited", "apply"), () -> replica.reads().waited());
    count(name, text, tags.and("waited", "majority"), () -> replica.reads().asked());
    count(name, text, tags.and("waited", "nothing, recent"), () -> replica.reads().recent());
  }

  private void count(String name, String text, Tags tags, LongSupplier value) {
    sources.add(value);
    FunctionCounter.builder(name, value, LongSupplier::getAsLong)
        .description(text)
        .tags(tags)
        .register(registry);
  }

  private void seconds(String name, String text, Tags tags, LongSupplier nanos) {
    sources.add(nanos);
    FunctionCounter.builder(name, nanos, it -> it.getAsLong() / NANOS_PER_SECOND)
        .description(text)
        .baseUnit("seconds")
        .tags(tags)
        .register(registry);
  }

  String scrape() {
    return registry.scrape();
  }

  @Override
  public void close() {
    collector.close();
    registry.close();
  }
}
