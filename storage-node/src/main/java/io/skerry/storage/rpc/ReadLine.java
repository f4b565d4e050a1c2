package io.skerry.storage.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.storage.traffic.StallWatch;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.security.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/// One call that carries read after read (ADR 0118). Each is checked, admitted and watched as one
/// that came alone; the next request is taken when the last one is answered.
///
/// A read calls in here with its own lock held, so none is called with that of the line.
final class ReadLine implements StreamObserver<ReadRequest>, StallWatch.Stream {
  private final ChunkCalls calls;
  private final PeerIdentity caller;
  private final PeerCertificate shown = PeerCertificate.SHOWN.get();
  private final ServerCallStreamObserver<BulkMessage<ReadFrame>> frames;
  private final Semaphore places;

  /// Stays if it is refused, which ends the call.
  private volatile Optional<ReadCall> current = Optional.empty();

  private volatile long waitingSince = NOT_WAITING;
  private boolean placed;
  private boolean last;
  private boolean over;

  /// @param places for lines that go on after their first answer: gRPC keeps what has come of their
  ///   next request, and no gate sees that
  ReadLine(
      ChunkCalls calls,
      PeerIdentity caller,
      ServerCallStreamObserver<BulkMessage<ReadFrame>> frames,
      Semaphore places) {
    this.calls = calls;
    this.caller = caller;
    this.frames = frames;
    this.places = places;
  }

  void begin() {
    frames.disableAutoRequest();
    frames.setOnCancelHandler(this::gone);
    frames.setOnCloseHandler(this::gone);
    frames.setOnReadyThreshold(ReadCall.ON_READY_BYTES);
    frames.setOnReadyHandler(() -> current.ifPresent(ReadCall::pump));
    calls.stalls().add(this);
    requestNext();
  }

  private void requestNext() {
    waitingSince = calls.nanoClock().getAsLong();
    frames.request(1);
  }

  @Override
  public void onNext(ReadRequest request) {
    ReadCall read = new ReadCall(calls, caller, frames, this::served);
    synchronized (this) {
      if (over) {
        return;
      }
      if (shown.lapsed(Instant.now())) {
        end(); // no refusal: the client asks again, and may have a newer certificate by now
        return;
      }
      waitingSince = NOT_WAITING;
      current = Optional.of(read);
    }
    read.begin(request);
  }

  private synchronized void served() {
    current = Optional.empty();
    if (over) {
      return;
    }
    placed = placed || places.tryAcquire();
    if (placed && !last) {
      requestNext();
    } else {
      end();
    }
  }

  @Override
  public synchronized void onCompleted() {
    last = true;
    endIfIdle();
  }

  @Override
  public void onError(Throwable failure) {
    gone();
  }

  private synchronized void endIfIdle() {
    if (current.isEmpty() && !over) {
      end();
    }
  }

  private void end() {
    over = true;
    waitingSince = NOT_WAITING;
    frames.onCompleted();
  }

  /// The transport holds nothing of the call any more.
  private void gone() {
    synchronized (this) {
      over = true;
      if (placed) {
        placed = false;
        places.release();
      }
    }
    calls.stalls().remove(this);
    current.ifPresent(ReadCall::close);
  }

  @Override
  public long silentSinceNanos() {
    return waitingSince;
  }

  /// A line that rests is of no use, and would keep a node from stopping.
  @Override
  public void rest() {
    cut();
  }

  @Override
  public void cut() {
    calls.workers().execute(this::endIfIdle);
  }
}
