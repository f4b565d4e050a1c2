package io.skerry.metadata.command.batch;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.TokenScope;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// P5: the sessions of a scoped access token are isolated from those of its user.
class P5ScopedSessionTest {
  private static final Caller TOKEN =
      new Caller(
          ALICE.principal(),
          ALICE.uid(),
          ALICE.gid(),
          ALICE.groups(),
          false,
          new TokenScope(false, "demo"));

  private final MetadataFixture fixture = new MetadataFixture();

  private Outcome mkdir(Caller caller, long session, long number) {
    MakeDirectory command =
        new MakeDirectory(fixture.tick(), caller, at("d" + session), Mode.of(0755));
    RequestKey request = new RequestKey(session, number, number, 0);
    return fixture.submit(new Submission(caller, Optional.of(request), command));
  }

  @Test
  void mirrorIdentityCannotEndOtherSessions() {
    Caller mirror = new Caller("mirror/0123456789ab@demo", 0, 0, List.of(), true);
    long session = fixture.openSession(ALICE);
    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED, new EndSession(mirror, session, fixture.nowMillis()));
  }

  @Test
  void scopedTokenCannotUseOrEndUserSession() {
    long userSession = fixture.openSession(ALICE);
    long tokenSession = fixture.openSession(TOKEN);

    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED, new EndSession(TOKEN, userSession, fixture.nowMillis()));
    Outcome outcome = mkdir(TOKEN, userSession, 1L << 60);

    assertEquals(ErrorCode.SESSION_LOST, assertInstanceOf(Outcome.Rejected.class, outcome).code());
    assertInstanceOf(Outcome.Done.class, mkdir(ALICE, userSession, 1));
    assertInstanceOf(Outcome.Done.class, mkdir(TOKEN, tokenSession, 1));
    fixture.runOk(new EndSession(TOKEN, tokenSession, fixture.nowMillis()));
  }
}
