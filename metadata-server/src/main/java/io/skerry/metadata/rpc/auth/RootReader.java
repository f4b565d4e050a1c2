package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.EventLoopStat;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// Reads the root group on behalf of a call, and reports failures as RPC errors.
record RootReader(RootGroupCache rootCache) {

  /// Returns the local snapshot of the root group, which may be stale.
  RootGroupSnapshot snapshot() {
    Optional<RootGroupSnapshot> ready = rootCache.currentIfCached();
    if (ready.isPresent()) {
      return ready.get();
    }
    EventLoopStat.requireOffEventLoop();
    return rootCache.current();
  }

  /// Looks up a root group row. A miss is confirmed with a linearizable read.
  <R> Optional<R> find(Function<RootGroupSnapshot, Optional<R>> lookup) {
    Optional<R> local = lookup.apply(snapshot());
    return local.isPresent() ? local : lookup.apply(linearizableSnapshot());
  }

  /// Returns a linearizable snapshot of the root group. Requires a thread that may block.
  RootGroupSnapshot linearizableSnapshot() {
    BlockingPolicy.requireBlockingThread();
    try {
      RootGroupSnapshot rows = rootCache.readLinearizable();
      if (rows.cluster().isEmpty()) {
        throw RpcException.bootstrapping();
      }
      return rows;
    } catch (TimeoutException e) {
      throw RpcException.retry("the root group did not respond in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RpcException.stopping();
    } catch (ExecutionException e) {
      throw GroupCalls.unwrap(e);
    }
  }

  void requireFreshSnapshot() {
    if (!rootCache.isFresh()) {
      throw new RpcException(
          ErrorCode.UNAVAILABLE,
          "this metadata server has lost contact with the quorum and cannot check permissions");
    }
  }
}
