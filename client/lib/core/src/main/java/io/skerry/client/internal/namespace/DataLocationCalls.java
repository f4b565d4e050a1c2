package io.skerry.client.internal.namespace;

import io.grpc.MethodDescriptor;
import io.skerry.client.LinkPolicy;
import io.skerry.client.TreeRecall;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.LocateDataReply;
import io.skerry.proto.rpc.LocateDataRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.types.DataLocation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Units;
import io.skerry.proto.wire.HealthMessages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/// Locates or recalls the data of one tree, page by page.
public final class DataLocationCalls {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration MAX_STALL = Duration.ofMinutes(5);

  /// Applies while the server reports a failing store, which may be a brief or past failure.
  private static final Duration MAX_STALL_ON_FAILURE = Duration.ofSeconds(30);

  private final MetadataCalls calls;
  private final RemotePath tree;

  /// The latest response to a request, which can be repeated.
  private record Page(LocateDataRequest request, LocateDataReply reply) {
    long remainingBytes() {
      return reply.getLocation().getExternalBytes() - reply.getDamagedBytes();
    }
  }

  public DataLocationCalls(MetadataCalls calls, RemotePath tree) {
    this.calls = calls;
    this.tree = tree;
  }

  /// Implements [FileSystem#dataLocation].
  public DataLocation locate() throws SkerryException {
    return pages(NamespaceServiceGrpc.getLocateDataMethod()).stream()
        .map(page -> HealthMessages.decode(page.reply().getLocation()))
        .reduce(DataLocation.EMPTY, DataLocation::plus);
  }

  /// Implements [FileSystem#recall].
  public TreeRecall recall(Consumer<TreeRecall> progress) throws SkerryException {
    List<Page> pages = pages(NamespaceServiceGrpc.getRecallDataMethod());
    long total = sum(pages, page -> page.reply().getLocation().getExternalBytes());
    TreeRecall state = state(pages, total);
    long progressedNanos = System.nanoTime();
    Duration lastRound = Duration.ZERO;
    while (state.remainingBytes() > 0) {
      progress.accept(state);
      requireProgress(pages, Duration.ofNanos(System.nanoTime() - progressedNanos));
      // Polling a large tree takes at most a fifth of the time.
      pause(POLL_INTERVAL.plus(lastRound.multipliedBy(4)));
      long startNanos = System.nanoTime();
      repeatUnfinished(pages);
      lastRound = Duration.ofNanos(System.nanoTime() - startNanos);
      TreeRecall previous = state;
      state = state(pages, total);
      if (state.remainingBytes() < previous.remainingBytes()) {
        progressedNanos = System.nanoTime();
      }
    }
    return state;
  }

  private List<Page> pages(MethodDescriptor<LocateDataRequest, LocateDataReply> method)
      throws SkerryException {
    var next = LocateDataRequest.newBuilder().setTree(tree.reference(LinkPolicy.FOLLOW));
    List<Page> pages = new ArrayList<>();
    do {
      LocateDataRequest request = next.build();
      pages.add(new Page(request, calls.query(tree, method, request)));
      next.setCursor(pages.get(pages.size() - 1).reply().getCursor());
    } while (pages.get(pages.size() - 1).reply().hasCursor());
    return pages;
  }

  private void repeatUnfinished(List<Page> pages) throws SkerryException {
    for (int i = 0; i < pages.size(); i++) {
      if (pages.get(i).remainingBytes() > 0) {
        LocateDataRequest request =
            pages.get(i).request().toBuilder().setReadableOnly(true).build();
        var reply = calls.query(tree, NamespaceServiceGrpc.getLocateDataMethod(), request);
        pages.set(i, new Page(request, reply));
      }
    }
  }

  private static TreeRecall state(List<Page> pages, long total) {
    long remaining = sum(pages, Page::remainingBytes);
    long damaged = sum(pages, page -> page.reply().getDamagedBytes());
    return new TreeRecall(
        Math.max(0, total - remaining - damaged),
        remaining,
        damaged,
        sum(pages, page -> page.reply().getInaccessible()));
  }

  private static long sum(List<Page> pages, ToLongFunction<Page> value) {
    return pages.stream().mapToLong(value).sum();
  }

  private void requireProgress(List<Page> pages, Duration stall) throws SkerryException {
    Optional<String> failure =
        pages.stream()
            .map(page -> page.reply().getStoreFailure())
            .filter(text -> !text.isEmpty())
            .findFirst();
    if (stall.compareTo(failure.isPresent() ? MAX_STALL_ON_FAILURE : MAX_STALL) > 0) {
      throw SkerryException.of(
          ErrorCode.UNAVAILABLE,
          tree.toString(),
          failure.orElse("no data has arrived for " + Units.formatRoundedDuration(stall))
              + "; the recall continues in the background; see skerry health");
    }
  }

  private void pause(Duration duration) throws SkerryException {
    try {
      Thread.sleep(duration.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw SkerryException.of(
          ErrorCode.UNAVAILABLE,
          tree.toString(),
          "interrupted; the recall continues in the background",
          e);
    }
  }
}
