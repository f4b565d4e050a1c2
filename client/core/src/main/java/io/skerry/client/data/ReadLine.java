package io.skerry.client.data;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMessage;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// One call to a storage node that carries read after read, one at a time (ADR 0118).
///
/// Reads call in here with their own lock held, so none is called with that of the line, unless its
/// own call has brought that about.
final class ReadLine extends ClientCall.Listener<BulkMessage<ReadFrame>> {
  /// For so long it takes reads: nodes stop, certificates and addresses change.
  private static final long LIFE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ClientCall<ReadRequest, BulkMessage<ReadFrame>> call;
  private final ReadLines home;
  private final long openedAt = System.nanoTime();
  private Optional<ReadAttempt> current = Optional.empty();
  private long blocks;
  private boolean over;

  private ReadLine(ClientCall<ReadRequest, BulkMessage<ReadFrame>> call, ReadLines home) {
    this.call = call;
    this.home = home;
  }

  /// Begins a call with its first read.
  static ReadLine open(
      ClientCall<ReadRequest, BulkMessage<ReadFrame>> call, ReadLines home, ReadAttempt first) {
    ReadLine line = new ReadLine(call, home);
    line.begin(first);
    return line;
  }

  private synchronized void begin(ReadAttempt first) {
    current = Optional.of(first);
    call.start(this, new Metadata());
    if (!over) {
      call.request(Integer.MAX_VALUE); // a read gives up who sends more than it has asked for
      call.sendMessage(first.message());
    }
  }

  /// Sends the next request, unless the line has ended or is to.
  synchronized boolean tryAsk(ReadAttempt read) {
    if (over || System.nanoTime() - openedAt > LIFE_NANOS) {
      end();
      return false;
    }
    current = Optional.of(read);
    blocks = 0;
    call.sendMessage(read.message());
    return true;
  }

  /// Ends the line if it is busy with this read: the rest of its answer would come to the next one.
  synchronized void giveUp(ReadAttempt read, String why) {
    if (current.filter(read::equals).isPresent()) {
      cancel(why);
    }
  }

  private void cancel(String why) {
    current = Optional.empty();
    over = true;
    call.cancel(why, null);
  }

  private void end() {
    if (!over) {
      over = true;
      call.halfClose();
    }
  }

  @Override
  public void onMessage(BulkMessage<ReadFrame> frame) {
    ReadAttempt read;
    boolean whole;
    synchronized (this) {
      if (current.isEmpty()) {
        cancel("sent what nobody has asked for");
        return;
      }
      read = current.get();
      blocks += frame.run().map(BlockRun::blocks).orElse(0);
      whole = blocks >= read.request().blocks();
      if (whole) {
        current = Optional.empty();
        if (!home.tryKeep(this)) { // before the reader is woken, who will want it again
          end();
        }
      }
    }
    read.onNext(frame);
    if (whole) {
      read.onCompleted();
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    Optional<ReadAttempt> left;
    boolean untouched;
    synchronized (this) {
      over = true;
      left = current;
      untouched = blocks == 0;
      current = Optional.empty();
    }
    home.ended(this);
    boolean unknown = status.getCode() == Status.Code.UNIMPLEMENTED;
    if (unknown) {
      home.unknownToNode();
    }
    if (untouched && (unknown || status.isOk())) {
      left.ifPresent(ReadAttempt::askAlone);
    } else if (status.isOk()) {
      left.ifPresent(ReadAttempt::onCompleted);
    } else {
      left.ifPresent(read -> read.onError(status.asRuntimeException(trailers)));
    }
  }
}
