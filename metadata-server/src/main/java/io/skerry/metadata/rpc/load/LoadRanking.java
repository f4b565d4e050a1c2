package io.skerry.metadata.rpc.load;

import io.skerry.proto.rpc.ClientInfo;
import io.skerry.proto.rpc.DescribeLoadReply;
import io.skerry.proto.rpc.LoadEntry;
import io.skerry.proto.rpc.LoadRates;
import io.skerry.transport.auth.ClientId;
import io.skerry.transport.auth.Requester;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// Sums the servers' load reports by user, client and namespace. Not thread-safe.
public final class LoadRanking {
  private final Map<Integer, String> namespaceNames;
  private final LoadRates.Builder total = LoadRates.newBuilder();
  private final Map<String, LoadRates.Builder> users = new HashMap<>();
  private final Map<Requester, LoadRates.Builder> clients = new HashMap<>();
  private final Map<String, LoadRates.Builder> namespaces = new HashMap<>();

  public LoadRanking(Map<Integer, String> namespaceNames) {
    this.namespaceNames = namespaceNames;
  }

  /// Describes a client.
  ///
  /// @param text see [Requester#client]
  public static ClientInfo client(String user, String text) {
    ClientId id = ClientId.parse(text);
    return ClientInfo.newBuilder()
        .setId(id.displayed(user))
        .setUser(user)
        .setKind(id.kind())
        .setHost(id.host())
        .setPid(id.pid())
        .build();
  }

  /// Adds the work that a server did in a period.
  public void add(LoadEntry entry, double seconds) {
    add(total, entry, seconds);
    if (!entry.getUser().isEmpty()) {
      add(users.computeIfAbsent(entry.getUser(), _ -> LoadRates.newBuilder()), entry, seconds);
    }
    if (!entry.getClient().isEmpty()) {
      var key = new Requester(entry.getUser(), entry.getClient());
      add(clients.computeIfAbsent(key, _ -> LoadRates.newBuilder()), entry, seconds);
    }
    String namespace = namespaceNames.get(entry.getNamespace());
    if (namespace != null) {
      add(namespaces.computeIfAbsent(namespace, _ -> LoadRates.newBuilder()), entry, seconds);
    }
  }

  private static void add(LoadRates.Builder rates, LoadEntry entry, double seconds) {
    rates
        .setOperations(rates.getOperations() + entry.getOperations() / seconds)
        .setReadBytes(rates.getReadBytes() + entry.getReadBytes() / seconds)
        .setWrittenBytes(rates.getWrittenBytes() + entry.getWrittenBytes() / seconds);
  }

  /// Ranks by the sum of two shares: of all operations, and of all bytes.
  public DescribeLoadReply busiest(int limit) {
    return DescribeLoadReply.newBuilder()
        .setTotal(total)
        .addAllUsers(busiest(users, limit, LoadRates.Builder::setName))
        .addAllClients(
            busiest(clients, limit, (row, it) -> row.setClient(client(it.user(), it.client()))))
        .addAllNamespaces(busiest(namespaces, limit, LoadRates.Builder::setName))
        .build();
  }

  private <K> List<LoadRates> busiest(
      Map<K, LoadRates.Builder> all, int limit, BiConsumer<LoadRates.Builder, K> label) {
    return all.entrySet().stream()
        .sorted(Comparator.comparingDouble(it -> -share(it.getValue())))
        .limit(limit)
        .map(it -> {
          label.accept(it.getValue(), it.getKey());
          return it.getValue().build();
        })
        .toList();
  }

  private double share(LoadRates.Builder rates) {
    return rates.getOperations() / Math.max(1, total.getOperations())
        + bytes(rates) / Math.max(1, bytes(total));
  }

  private static double bytes(LoadRates.Builder rates) {
    return rates.getReadBytes() + rates.getWrittenBytes();
  }
}
