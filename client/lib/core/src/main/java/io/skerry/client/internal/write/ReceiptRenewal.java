package io.skerry.client.internal.write;

import io.grpc.CallOptions;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.storage.Failures;
import io.skerry.client.internal.time.Backoff;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.RenewReceiptRequest;
import io.skerry.proto.rpc.RenewWriteGrantsReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.marshal.BulkMethods;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Replaces receipts that were signed with a retired MAC secret. The writer no longer has the data,
/// so the storage nodes sign again for the replicas that they store.
final class ReceiptRenewal {
  private static final int BATCH_CHUNKS = 8;
  private static final long CALL_SECONDS = 15;

  private final DataContext context;
  private final RemotePath path;

  /// Nodes that did not respond; later batches do not wait for them again.
  private final Set<Integer> failed = new HashSet<>();

  private boolean foundRetired;

  private ReceiptRenewal(DataContext context, RemotePath path) {
    this.context = context;
    this.path = path;
  }

  /// A request that presents receipts.
  interface Commit<R> {
    R send(List<NewChunk> chunks) throws SkerryException;
  }

  /// Sends a commit. While it lacks a quorum and has retired receipts, renews them and sends it
  /// again, until the call timeout.
  static <R> R commit(DataContext context, RemotePath path, List<NewChunk> chunks, Commit<R> commit)
      throws SkerryException {
    Deadline deadline = Deadline.after(context.callTimeout().toNanos(), TimeUnit.NANOSECONDS);
    Backoff backoff = new Backoff();
    List<NewChunk> current = chunks;
    for (boolean first = true; ; first = false) {
      try {
        return commit.send(current);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.NOT_ENOUGH_REPLICAS || (!first && deadline.isExpired())) {
          throw e;
        }
        backoff.sleep(deadline);
        current = new ReceiptRenewal(context, path).renew(current).orElseThrow(() -> e);
      }
    }
  }

  /// Returns empty if no receipt was retired. A receipt that cannot be renewed is kept.
  private Optional<List<NewChunk>> renew(List<NewChunk> chunks) throws SkerryException {
    List<NewChunk> renewed = new ArrayList<>();
    for (int from = 0; from < chunks.size(); from += BATCH_CHUNKS) {
      List<NewChunk> batch = chunks.subList(from, Math.min(from + BATCH_CHUNKS, chunks.size()));
      Map<Receipt, Future<Receipt>> responses = request(batch);
      for (NewChunk chunk : batch) {
        NewChunk.Builder copy = chunk.toBuilder().clearReceipts();
        for (Receipt old : chunk.getReceiptsList()) {
          Future<Receipt> response = responses.get(old);
          copy.addReceipts(response == null ? old : await(old, response));
        }
        renewed.add(copy.build());
      }
    }
    return foundRetired ? Optional.of(renewed) : Optional.empty();
  }

  private Map<Receipt, Future<Receipt>> request(List<NewChunk> batch) throws SkerryException {
    RenewWriteGrantsReply reply = context.calls().renewWriteGrants(path, batch);
    List<Receipt> retired =
        batch.stream()
            .flatMap(chunk -> chunk.getReceiptsList().stream())
            .filter(receipt -> receipt.getKeyVersion() < reply.getOldestKeyVersion())
            .toList();
    foundRetired |= !retired.isEmpty();
    List<ChunkReplica> members =
        LocatedChunk.of(reply.getGrantsList(), reply.getNodesList()).stream()
            .flatMap(chunk -> chunk.members().stream())
            .filter(member -> !failed.contains(member.node()))
            .toList();
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    Map<Receipt, Future<Receipt>> responses = new HashMap<>();
    for (Receipt old : retired) {
      for (ChunkReplica member : members) {
        if (member.node() == old.getNode() && member.proof().getChunk().equals(old.getChunk())) {
          var call = context.nodes().call(member, BulkMethods.renewReceipt(), options);
          var request =
              RenewReceiptRequest.newBuilder()
                  .setCapability(member.proof())
                  .setCiphertextDigest(old.getCiphertextDigest());
          responses.put(old, ClientCalls.futureUnaryCall(call, request.build()));
        }
      }
    }
    return responses;
  }

  /// Returns the old receipt with the new signature, so that a node cannot change its claim.
  private Receipt await(Receipt old, Future<Receipt> response) throws SkerryException {
    try {
      Receipt signed = response.get();
      return old.toBuilder()
          .setEpoch(signed.getEpoch())
          .setKeyVersion(signed.getKeyVersion())
          .setMac(signed.getMac())
          .build();
    } catch (ExecutionException e) {
      if (Status.fromThrowable(e).getCode() == Status.Code.DEADLINE_EXCEEDED) {
        failed.add(old.getNode());
      }
      return old;
    } catch (InterruptedException e) {
      throw Failures.interrupted(path, e);
    }
  }
}
