package io.skerry.client.internal.storage;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.client.stats.TransferStatistics;
import io.skerry.client.stats.TransferStatistics.NodeTransfer;
import io.skerry.transport.net.Congestion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// What this client has seen of the storage nodes: which fail, how fast they answer, how much they
/// carried. Nothing here is believed for long.
public final class StorageNodeTracker {
  /// As long as the metadata service needs to notice a dead node.
  private static final long SUSPECT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// Reads in a row that others had to answer for a node.
  private static final int MAX_OVERTAKEN = 3;

  private final ChannelPool channels;
  private final String site;
  private final String rack;
  private final Map<Integer, NodeRecord> records = new ConcurrentHashMap<>();
  private final HedgeBudget hedges = new HedgeBudget();

  public StorageNodeTracker(ChannelPool channels, String site, String rack) {
    this.channels = channels;
    this.site = site;
    this.rack = rack;
  }

  /// Where the client stands; empty: nowhere.
  String site() {
    return site;
  }

  <Q, R> ClientCall<Q, R> call(
      ChunkReplica member, MethodDescriptor<Q, R> method, CallOptions options) {
    try {
      return channels.storage(member.address(), member.name()).newCall(method, options);
    } catch (IllegalArgumentException e) {
      // A node says itself where it is; the other members must still be asked.
      return new FailingCall<>("its address is of no use: " + e.getMessage());
    }
  }

  Congestion congestion(ChunkReplica member) {
    return record(member).congestion;
  }

  /// Whether the line to another node is congested.
  boolean congestedBeside(ChunkReplica member) {
    return records.entrySet().stream()
        .anyMatch(it -> it.getKey() != member.node() && it.getValue().congestion.lasts());
  }

  /// The member failed or was silent just now.
  public void failed(ChunkReplica member) {
    record(member).suspectUntil.set(System.nanoTime() + SUSPECT_NANOS);
  }

  /// The member does what it should.
  void well(ChunkReplica member) {
    record(member).suspectUntil.set(System.nanoTime());
  }

  /// The member began to answer a read after this time.
  void answered(ChunkReplica member, long nanos) {
    record(member).times.answered(nanos);
  }

  /// The member has ended an answer to a read. To begin one shows nothing.
  void finished(ChunkReplica member) {
    well(member);
    record(member).times.finished();
  }

  /// The member had not ended its answer to a read after this time when another one was done.
  void overtaken(ChunkReplica member, long nanos) {
    if (record(member).times.unanswered(nanos) >= MAX_OVERTAKEN) {
      failed(member); // else one that hangs near by would be asked first again and again
    }
  }

  /// After how many nanoseconds of silence of this member another one should be asked, too.
  long timeout(ChunkReplica member) {
    return record(member).times.timeout();
  }

  HedgeBudget hedges() {
    return hedges;
  }

  void read(ChunkReplica member, long bytes) {
    NodeRecord record = record(member);
    record.read.addAndGet(bytes);
    record.frameAt.set(System.nanoTime());
  }

  /// Nanoseconds since the member has sent a frame of any read.
  long silence(ChunkReplica member) {
    return System.nanoTime() - record(member).frameAt.get();
  }

  void written(ChunkReplica member, long bytes) {
    record(member).written.addAndGet(bytes);
  }

  boolean suspect(int node) {
    NodeRecord record = records.get(node);
    return record != null && record.suspectUntil.get() - System.nanoTime() > 0;
  }

  /// Whether nothing speaks against a member.
  public boolean seemsWell(ChunkReplica member) {
    return member.up() && !suspect(member.node());
  }

  public Set<Integer> suspects() {
    Set<Integer> suspects = new TreeSet<>();
    records.keySet().stream().filter(this::suspect).forEach(suspects::add);
    return suspects;
  }

  /// The members in the order in which to read: those that seem well, at the own site, fast. The
  /// own rack makes up for one doubling of the time to answer and no more, so that a node there
  /// that is busy shares its readers with the others.
  public List<ChunkReplica> readOrder(List<ChunkReplica> members) {
    List<Ranked> ranked = new ArrayList<>(members.size());
    for (ChunkReplica member : members) {
      NodeRecord record = records.get(member.node());
      int level = record == null ? 0 : record.times.level();
      boolean near = member.site().equals(site);
      boolean inRack = near && !rack.isEmpty() && member.rack().equals(rack);
      ranked.add(
          new Ranked(
              member,
              (member.up() ? 0 : 2) + (suspect(member.node()) ? 1 : 0),
              near ? 0 : 1,
              inRack ? level - 1 : level,
              inRack ? 0 : 1,
              ThreadLocalRandom.current().nextInt()));
    }
    ranked.sort(Ranked.ORDER);
    return ranked.stream().map(Ranked::member).toList();
  }

  /// How to send a chunk to its members: to another site only once, where one passes it on to the
  /// others. Who has been in trouble gets it by itself, and keeps nobody else waiting.
  public List<UploadRoute> routes(List<ChunkReplica> members) {
    List<UploadRoute> routes = new ArrayList<>();
    Map<String, List<ChunkReplica>> away = new TreeMap<>();
    for (ChunkReplica member : members) {
      boolean far = !site.isEmpty() && !member.site().equals(site);
      if (far && seemsWell(member)) {
        away.computeIfAbsent(member.site(), any -> new ArrayList<>()).add(member);
      } else {
        routes.add(UploadRoute.to(member));
      }
    }
    for (List<ChunkReplica> there : away.values()) {
      List<ChunkReplica> ordered = readOrder(there);
      routes.add(new UploadRoute(ordered.get(0), ordered.subList(1, ordered.size())));
    }
    return routes;
  }

  /// What every node carried so far.
  public TransferStatistics statistics() {
    return new TransferStatistics(
        records.values().stream()
            .map(r -> new NodeTransfer(r.name, r.site, r.read.get(), r.written.get()))
            .filter(node -> node.bytesRead() + node.bytesWritten() > 0)
            .sorted(Comparator.comparing(NodeTransfer::name))
            .toList(),
        hedges.hedged());
  }

  private NodeRecord record(ChunkReplica member) {
    return records.computeIfAbsent(
        member.node(), any -> new NodeRecord(member, channels.congestion(member.name())));
  }

  /// Sorts members for reading; latency counts in powers of two, so that equals share the load.
  private record Ranked(
      ChunkReplica member, int trouble, int distance, int latency, int rack, int lot) {
    static final Comparator<Ranked> ORDER =
        Comparator.comparingInt(Ranked::trouble)
            .thenComparingInt(Ranked::distance)
            .thenComparingInt(Ranked::latency)
            .thenComparingInt(Ranked::rack)
            .thenComparingInt(Ranked::lot);
  }

  /// One node's record.
  private static final class NodeRecord {
    private final String name;
    private final String site;
    private final Congestion congestion;
    private final AtomicLong suspectUntil = new AtomicLong(System.nanoTime());
    private final LatencyTracker times = new LatencyTracker(System::nanoTime);
    private final AtomicLong frameAt = new AtomicLong(System.nanoTime());
    private final AtomicLong read = new AtomicLong();
    private final AtomicLong written = new AtomicLong();

    NodeRecord(ChunkReplica member, Congestion congestion) {
      this.congestion = congestion;
      this.name = member.name();
      this.site = member.site();
    }
  }
}
