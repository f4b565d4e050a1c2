package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.Bootstrap;
import io.skerry.metadata.command.cluster.CompletePeerRemoval;
import io.skerry.metadata.command.cluster.FinalizeUpgrade;
import io.skerry.metadata.command.cluster.RegisterNode;
import io.skerry.metadata.command.cluster.RegisterPeer;
import io.skerry.metadata.command.cluster.RemovePeer;
import io.skerry.metadata.command.cluster.SeedPeers;
import io.skerry.metadata.command.cluster.SetPeerVote;
import io.skerry.metadata.command.identity.CreateToken;
import io.skerry.metadata.command.policy.CreateNamespace;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.policy.UpdateNamespace;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests the commands that register, promote, demote and remove metadata servers.
class PeerCommandsTest {
  private static final Node.Location LOCATION = new Node.Location("a", "r1");

  private final MemoryStore root = new MemoryStore();

  private Outcome run(Command command) {
    Batch batch = new Batch(root);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    root.commit(root.appliedIndex() + 1, batch.changes());
    return outcome;
  }

  private void runOk(Command command) {
    assertInstanceOf(Outcome.Done.class, run(command), () -> command.toString());
  }

  private String assertRejected(ErrorCode code, Command command) {
    Outcome.Rejected outcome = assertInstanceOf(Outcome.Rejected.class, run(command));
    assertEquals(code, outcome.code());
    assertEquals(1, outcome.message().lines().count());
    return outcome.message();
  }

  private static Peer peer(int number) {
    return new Peer("m" + number, LOCATION, "h:940" + number, "h:950" + number, Peer.State.SERVING);
  }

  private static RegisterPeer register(String name, String address) {
    return new RegisterPeer(name, LOCATION, address, "h:9600", false, false);
  }

  private static RemovePeer remove(String name, String... up) {
    return new RemovePeer(ADMIN, name, false, new VoterLiveness(List.of(up), List.of(up)));
  }

  private Peer.State state(String name) {
    return root.get(Peer.key(name)).orElseThrow().state();
  }

  private void seed(int servers) {
    runOk(new SeedPeers(Stream.iterate(1, i -> i + 1).limit(servers).map(i -> peer(i)).toList()));
  }

  @Test
  void initialPeersAreSeededOnce() {
    assertRejected(ErrorCode.NOT_PERMITTED, register("m4", "h:9404"));
    seed(3);
    long version = root.get(MapVersion.singletonKey()).orElseThrow().version();
    runOk(new SeedPeers(List.of(peer(8), peer(9))));
    assertEquals(3, root.scan(Peer.all(), 10).size());
    assertEquals(version, root.get(MapVersion.singletonKey()).orElseThrow().version());
  }

  @Test
  void registrationIsIdempotentAndAddressIsImmutable() {
    seed(3);
    runOk(register("m4", "h:9404"));
    runOk(register("m4", "h:9404"));
    assertEquals(Peer.State.SERVING, state("m4"));
    runOk(new RegisterPeer("m4", new Node.Location("b", "r9"), "h:9404", "h:9700", false, false));
    assertEquals("b", root.get(Peer.key("m4")).orElseThrow().location().site());
    String reason = assertRejected(ErrorCode.ALREADY_EXISTS, register("m4", "h:9999"));
    assertTrue(reason.contains("h:9404"), reason);
    assertRejected(ErrorCode.ALREADY_EXISTS, register("m5", "h:9404"));
    assertRejected(ErrorCode.ALREADY_EXISTS, register("m5", "h:9401"));
  }

  @Test
  void duplicateNameAndTenthVoterAreRejected() {
    seed(8);
    runOk(new RegisterNode("s1", Role.STORAGE, LOCATION, "h:1", new Node.Space(10, 10)));
    assertRejected(ErrorCode.ALREADY_EXISTS, register("s1", "h:2"));
    runOk(register("m9", "h:9409"));
    assertRejected(ErrorCode.NOT_PERMITTED, register("m10", "h:9410"));
    runOk(new RegisterPeer("m10", LOCATION, "h:9410", "h:9600", true, false));
    assertRejected(ErrorCode.NOT_PERMITTED, setVoter("m10", true));
  }

  @Test
  void removalHasTwoPhasesAndNameAndAddressCannotBeReused() {
    seed(3);
    assertRejected(ErrorCode.NOT_PERMITTED, new CompletePeerRemoval("m1"));
    runOk(remove("m1", "m1", "m2", "m3"));
    assertEquals(Peer.State.LEAVING, state("m1"));
    runOk(remove("m1", "m2", "m3")); // A retry succeeds although the server has stopped.
    runOk(register("m1", "h:9401"));
    assertEquals(Peer.State.LEAVING, state("m1"));
    runOk(new CompletePeerRemoval("m1"));
    runOk(new CompletePeerRemoval("m1"));
    assertEquals(Peer.State.REMOVED, state("m1"));
    assertRejected(ErrorCode.NOT_FOUND, remove("m1", "m2", "m3"));
    assertRejected(ErrorCode.ROLE_REFUSED, register("m1", "h:9401"));
    String reason = assertRejected(ErrorCode.ALREADY_EXISTS, register("m4", "h:9401"));
    assertTrue(reason.contains("another port"), reason);
    byte[] hash = new byte[32];
    assertRejected(
        ErrorCode.ALREADY_EXISTS,
        new CreateToken(ADMIN, hash, Role.METADATA, "m1", LOCATION, 1, 1));
    runOk(new CreateToken(ADMIN, hash, Role.METADATA, "m4", LOCATION, 1, 1));
    // reissues a certificate
    runOk(new CreateToken(ADMIN, hash, Role.METADATA, "m2", LOCATION, 1, 1));
  }

  @Test
  void removalThatWouldLoseQuorumIsRejected() {
    seed(3);
    String reason = assertRejected(ErrorCode.NOT_PERMITTED, remove("m1", "m1", "m2"));
    assertTrue(reason.contains("2 must be up"), reason);
    reason = assertRejected(ErrorCode.NOT_PERMITTED, remove("m3", "m1", "m2"));
    assertTrue(reason.contains("--lost"), reason);
    runOk(
        new RemovePeer(
            ADMIN, "m3", true, new VoterLiveness(List.of("m1", "m2"), List.of("m1", "m2", "m3"))));
    runOk(remove("m2", "m1", "m2"));
    reason = assertRejected(ErrorCode.NOT_PERMITTED, remove("m1", "m1"));
    assertTrue(reason.contains("last voting metadata server"), reason);
  }

  @Test
  void joiningPeerDoesNotCountTowardQuorum() {
    seed(1);
    runOk(register("m2", "h:9402"));
    VoterLiveness joining = new VoterLiveness(List.of("m1", "m2"), List.of("m1"));
    assertRejected(ErrorCode.NOT_PERMITTED, new RemovePeer(ADMIN, "m1", false, joining));
    runOk(remove("m1", "m1", "m2"));
  }

  @Test
  void removalRequiresAdministrator() {
    seed(3);
    VoterLiveness all = new VoterLiveness(List.of("m1", "m2", "m3"), List.of("m2", "m3"));
    assertRejected(ErrorCode.NOT_PERMITTED, new RemovePeer(ALICE, "m1", false, all));
  }

  @Test
  void learnerCountsTowardQuorumOnlyAfterPromotion() {
    seed(3);
    runOk(new RegisterPeer("m4", LOCATION, "h:9404", "h:9600", true, false));
    assertEquals(Peer.State.LEARNING, state("m4"));
    runOk(register("m4", "h:9404")); // registers again without the learner flag
    assertEquals(Peer.State.LEARNING, state("m4"));
    assertRejected(ErrorCode.NOT_PERMITTED, remove("m1", "m1", "m2", "m4"));
    runOk(setVoter("m4", true));
    assertEquals(Peer.State.PROMOTED, state("m4"));
    runOk(setVoter("m4", true));
    runOk(remove("m1", "m1", "m2", "m3", "m4"));
    assertRejected(ErrorCode.NOT_PERMITTED, setVoter("m1", false, "m2", "m3", "m4"));
  }

  @Test
  void demotionThatWouldLoseQuorumIsRejected() {
    seed(3);
    assertRejected(ErrorCode.NOT_PERMITTED, setVoter("m1", false, "m1", "m2"));
    runOk(setVoter("m1", false, "m1", "m2", "m3"));
    assertEquals(Peer.State.LEARNING, state("m1"));
    runOk(remove("m1", "m1")); // a learner is not needed for quorum
    assertRejected(ErrorCode.NOT_FOUND, setVoter("m9", true));
    VoterLiveness all = new VoterLiveness(List.of("m2", "m3"), List.of("m2", "m3"));
    assertRejected(ErrorCode.NOT_PERMITTED, new SetPeerVote(ALICE, "m2", false, all));
  }

  private static SetPeerVote setVoter(String name, boolean votes, String... up) {
    return new SetPeerVote(ADMIN, name, votes, new VoterLiveness(List.of(up), List.of(up)));
  }

  private static CreateNamespace withDedicatedGroup(String name, String... up) {
    VoterLiveness liveness = new VoterLiveness(List.of(up), List.of(up));
    return new CreateNamespace(
        ADMIN,
        name,
        "",
        "",
        0,
        0,
        0,
        MetadataFixture.KEY,
        NamespaceUpdates.NO_HISTORY,
        /* dedicatedGroup= */ true,
        liveness,
        NamespaceRole.WRITER);
  }

  private static UpdateNamespace voters(String... names) {
    List<String> up = List.of("m1", "m2", "m3", "m4");
    return new UpdateNamespace(
        ADMIN,
        List.of("lake"),
        NamespaceSettings.of(NamespaceSetting.VOTERS, List.of(names)),
        new VoterLiveness(up, up));
  }

  @Test
  void upgradeIsFinalizedOnlyIfAllServersSupportIt() {
    runOk(new Bootstrap("home", 7, FormatLevel.INITIAL, 1, List.of(), "admin", ""));
    seed(2);
    assertRejected(ErrorCode.NOT_PERMITTED, new FinalizeUpgrade(ADMIN, Map.of("metadata/m1", 2)));
    Map<String, Integer> both = Map.of("metadata/m1", 2, "metadata/m2", 2);
    assertRejected(ErrorCode.NOT_PERMITTED, new FinalizeUpgrade(MetadataFixture.ALICE, both));
    assertEquals(1, root.get(ClusterIdentity.singletonKey()).orElseThrow().formatLevel());
    runOk(new FinalizeUpgrade(ADMIN, both));
    runOk(new FinalizeUpgrade(ADMIN, Map.of("metadata/m1", 1, "metadata/m2", 1)));
    assertEquals(2, root.get(ClusterIdentity.singletonKey()).orElseThrow().formatLevel());
  }

  @Test
  void dedicatedGroupsRequireQuorumAndAreLimited() {
    runOk(new Bootstrap("home", 7, FormatLevel.NEWEST, 2, List.of(), "admin", ""));
    seed(3);
    assertRejected(ErrorCode.NOT_PERMITTED, withDedicatedGroup("lake", "m1"));
    for (int id = 1; id <= MetadataGroups.MAX_DEDICATED; id++) {
      runOk(withDedicatedGroup("n" + id, "m1", "m2"));
      assertEquals(2 + id, root.get(Namespace.key(id)).orElseThrow().group());
    }
    assertEquals(3, root.get(MetadataGroup.key(3)).orElseThrow().initialVoters().size());
    assertRejected(ErrorCode.NOT_PERMITTED, withDedicatedGroup("lake", "m1", "m2"));
  }

  @Test
  void leaderSiteMustHaveKnownVoter() {
    runOk(new Bootstrap("home", 7, FormatLevel.NEWEST, 1, List.of(), "admin", ""));
    Peer unreported =
        new Peer("m2", new Node.Location("", ""), "h:9402", "h:9502", Peer.State.SERVING);
    runOk(new SeedPeers(List.of(peer(1), unreported)));
    runOk(withDedicatedGroup("lake", "m1", "m2"));
    UpdateNamespace setLeaderSite =
        NamespaceUpdates.of(
            ADMIN, "lake", NamespaceSettings.of(NamespaceSetting.LEADER_SITE, Optional.of("b")));
    assertTrue(
        assertRejected(ErrorCode.INVALID_ARGUMENT, setLeaderSite)
            .endsWith("a, unknown (m2 has not reported yet)"));
    runOk(new RegisterPeer("m2", new Node.Location("b", "r1"), "h:9402", "h:9502", false, false));
    runOk(setLeaderSite);
  }

  @Test
  void pinnedVotersAreValidatedAndCannotBeRemoved() {
    runOk(new Bootstrap("home", 7, FormatLevel.NEWEST, 1, List.of(), "admin", ""));
    seed(5);
    runOk(withDedicatedGroup("lake", "m1", "m2", "m3"));
    assertRejected(ErrorCode.INVALID_ARGUMENT, voters("m1", "m2", "m2"));
    assertRejected(ErrorCode.NOT_FOUND, voters("m1", "m2", "m9"));
    assertRejected(ErrorCode.NOT_PERMITTED, voters("m1", "m2", "m5"));
    runOk(voters("m1", "m2", "m4"));
    RemovePeer removal = remove("m4", "m1", "m2", "m3", "m4");
    assertTrue(assertRejected(ErrorCode.NOT_PERMITTED, removal).contains("/lake"));
    runOk(voters());
    runOk(removal);
    assertRejected(ErrorCode.NOT_PERMITTED, voters("m1", "m2", "m4"));
  }
}
