package io.skerry.client.played;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/// The calls of a played storage node that carry read after read.
public final class PlayedLines {
  /// How the node treats them.
  public enum Habit {
    WELL,
    /// Is of a version that has none.
    UNKNOWN,
    /// Ends each just when its second request comes.
    ENDS_EARLY,
    /// Answers every request twice.
    REPEATS
  }

  private final BiConsumer<ReadRequest, StreamObserver<ReadFrame>> node;
  private final AtomicInteger opened = new AtomicInteger();
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicInteger cancelled = new AtomicInteger();
  private volatile Habit habit = Habit.WELL;

  /// @param node answers one read
  PlayedLines(BiConsumer<ReadRequest, StreamObserver<ReadFrame>> node) {
    this.node = node;
  }

  public void habit(Habit value) {
    habit = value;
  }

  public int opened() {
    return opened.get();
  }

  public int requests() {
    return requests.get();
  }

  /// Lines that their client has given up.
  public int cancelled() {
    return cancelled.get();
  }

  StreamObserver<ReadRequest> open(StreamObserver<ReadFrame> answers) {
    opened.incrementAndGet();
    Line line = new Line(answers);
    if (habit == Habit.UNKNOWN) {
      line.refuse(Status.UNIMPLEMENTED.asRuntimeException());
    }
    return line;
  }

  private final class Line implements StreamObserver<ReadRequest> {
    private final StreamObserver<ReadFrame> answers;
    private boolean used;
    private boolean over;

    Line(StreamObserver<ReadFrame> answers) {
      this.answers = answers;
    }

    @Override
    public void onNext(ReadRequest request) {
      requests.incrementAndGet();
      if (used && habit == Habit.ENDS_EARLY) {
        onCompleted();
      }
      used = true;
      for (int times = habit == Habit.REPEATS ? 2 : 1; times > 0 && !over; times--) {
        node.accept(request, new Answer(this, request.getBlocks()));
      }
    }

    void refuse(Throwable why) {
      over = true;
      answers.onError(why);
    }

    @Override
    public void onError(Throwable failure) {
      over = true;
      cancelled.incrementAndGet();
    }

    @Override
    public void onCompleted() {
      if (!over) {
        over = true;
        answers.onCompleted();
      }
    }
  }

  /// Only by ending its line can a node say that fewer blocks were all.
  private static final class Answer implements StreamObserver<ReadFrame> {
    private final Line line;
    private int missing;

    Answer(Line line, int blocks) {
      this.line = line;
      this.missing = blocks;
    }

    @Override
    public void onNext(ReadFrame frame) {
      missing -= frame.getBlocks().getChecksumsCount();
      line.answers.onNext(frame);
    }

    @Override
    public void onError(Throwable failure) {
      line.refuse(failure);
    }

    @Override
    public void onCompleted() {
      if (missing > 0) {
        line.onCompleted();
      }
    }
  }
}
