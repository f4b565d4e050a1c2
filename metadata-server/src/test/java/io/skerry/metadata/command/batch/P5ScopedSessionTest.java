package io.skerry.metadata.command.batch;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A token with a scope has sessions of its own.
class P5ScopedSessionTest {
  private static final Caller TOKEN =
      new Caller(ALICE.principal(), ALICE.uid(), ALICE.gid(), ALICE.groups(), false, "/demo");

  private final Scene fixture = new Scene();

  private Outcome mkdir(Caller caller, long session, long number) {
    MakeDirectory command =
        new MakeDirectory(fixture.tick(), caller, at("d" + session), Mode.of(0755));
    RequestKey request = new RequestKey(session, number, number);
    return fixture.submit(new Submission(caller, Optional.of(request), command));
  }

  @Test
  void itNeitherEndsNorUsesThoseOfItsUser() {
    long hers = fixture.session(ALICE);
    long own = fixture.session(TOKEN);

    fixture.rejected(ErrorCode.NOT_PERMITTED, new EndSession(TOKEN, hers, fixture.nowMillis()));
    Outcome foreign = mkdir(TOKEN, hers, 1L << 60);

    assertEquals(ErrorCode.SESSION_LOST, assertInstanceOf(Outcome.Rejected.class, foreign).code());
    assertInstanceOf(Outcome.Done.class, mkdir(ALICE, hers, 1));
    assertInstanceOf(Outcome.Done.class, mkdir(TOKEN, own, 1));
    fixture.done(new EndSession(TOKEN, own, fixture.nowMillis()));
  }
}
