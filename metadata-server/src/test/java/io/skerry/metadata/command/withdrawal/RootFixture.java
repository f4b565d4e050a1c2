package io.skerry.metadata.command.withdrawal;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.Bootstrap;
import io.skerry.metadata.command.identity.CreateUser;
import io.skerry.metadata.command.identity.RevokeCredential;
import io.skerry.metadata.command.rollback.StartTimeline;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.rollback.LogGap;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.WorkloadClaims;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// An in-memory root group with a clock and timelines, and the namespace `data`.
public final class RootFixture {
  public static final Caller ADMIN = MetadataFixture.ADMIN;

  private final MemoryStore store;
  private final AtomicLong clock;
  private final long timeline;

  private RootFixture(MemoryStore store, AtomicLong clock) {
    this.store = store;
    this.clock = clock;
    this.timeline = clock.incrementAndGet();
  }

  /// Creates a cluster.
  public static RootFixture of(String cluster, int formatLevel, AtomicLong clock) {
    RootFixture root = new RootFixture(new MemoryStore(), clock);
    List<Secret> secrets = List.of(new Secret(Secret.Kind.MAC, 1, new byte[40]));
    root.ok(new Bootstrap(cluster, 7, formatLevel, 1, secrets, "admin", ""));
    var policy = new Namespace.Policy(1, 1, 4_096, 4_096);
    root.put(new Namespace(1, "data", 0, 0, 0777, 1, policy, new byte[40], 1));
    return root;
  }

  public static RootFixture create() {
    return of("a", FormatLevel.NEWEST, new AtomicLong(1_000_000));
  }

  /// Returns a cluster that starts from a copy of this one's disk.
  public RootFixture copy() {
    return new RootFixture(store.copy(), clock);
  }

  /// Like [#copy], with the gap that a restore opens.
  public RootFixture restore() {
    RootFixture restored = copy();
    restored.put(Rollback.NONE.withGap(LogGap.after(WithdrawalLog.head(store), "restored")));
    return restored;
  }

  public MemoryStore store() {
    return store;
  }

  /// Advances the clock, and returns the time in milliseconds.
  public long tick() {
    return clock.addAndGet(2_000);
  }

  public Outcome run(Command command) {
    Batch batch = new Batch(store);
    batch.startTimeline(new StartTimeline(timeline, store.appliedIndex(), tick()));
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    store.commit(store.appliedIndex() + 1, batch.changes());
    return outcome;
  }

  public Outcome.Done ok(Command command) {
    Outcome outcome = run(command);
    return assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
  }

  public void put(Row row) {
    ok(state -> {
      state.put(row);
      return Outcome.done();
    });
  }

  public void createUser(String name, String... groups) {
    ok(new CreateUser(ADMIN, name, 0, List.of(groups)));
  }

  public User user(String name) {
    return store.get(User.key(name)).orElseThrow();
  }

  public Namespace namespace() {
    return store.get(Namespace.key(1)).orElseThrow();
  }

  /// Stores a credential of a user.
  ///
  /// @param parent the ID of its creator; may be empty
  public Credential add(String user, CredentialKind kind, String parent) {
    String id = HexFormat.of().toHexDigits(tick());
    Credential.Detail detail =
        switch (kind) {
          case DEVICE -> Credential.Device.of(id);
          case SESSION -> new Credential.Session(id);
          case TOKEN -> new Credential.AccessToken(id, 1);
          case S3_KEY -> new Credential.S3Key(MetadataFixture.KEY);
          case LINK -> new Credential.Link(id, Optional.empty(), Optional.empty());
          case WORKLOAD -> new Credential.Workload(new WorkloadClaims("i", "a", id), "", "");
        };
    var terms = CredentialTerms.NONE.withCreator(parent);
    var row = new Credential(id, Role.USER, user, tick(), Credential.NEVER, terms, detail);
    put(row);
    return row;
  }

  public void revoke(Credential credential) {
    ok(new RevokeCredential(tick(), ADMIN, "", Optional.of(credential.key())));
  }

  public boolean has(Row row) {
    return store.get(row.key()).isPresent();
  }

  public WithdrawalSegment log() {
    return WithdrawalLog.read(store, WithdrawalPosition.START, Integer.MAX_VALUE);
  }

  /// Replays a witness's part of a log.
  public void replay(WithdrawalSegment segment) {
    ReplayWithdrawals.of(List.of(segment), tick()).forEach(this::ok);
    ok(new RecordReplay("witness", List.of(segment), List.of(segment.to()), /* current= */ false));
  }
}
