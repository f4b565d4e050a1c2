package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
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
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.MapVersion;
import io.skerry.metadata.model.MetadataGroup;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Metadata servers as rows: who is one, who may become one, and who may go.
class PeerCommandsTest {
  private static final Node.Location PLACE = new Node.Location("a", "r1");

  private final MemoryStore root = new MemoryStore();

  private Outcome run(Command command) {
    Batch batch = new Batch(root);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    root.commit(root.appliedIndex() + 1, batch.changes());
    return outcome;
  }

  private void done(Command command) {
    assertInstanceOf(Outcome.Done.class, run(command), () -> command.toString());
  }

  private String rejected(ErrorCode code, Command command) {
    Outcome.Rejected outcome = assertInstanceOf(Outcome.Rejected.class, run(command));
    assertEquals(code, outcome.code());
    assertEquals(1, outcome.message().lines().count());
    return outcome.message();
  }

  private static Peer peer(int number) {
    return new Peer("m" + number, PLACE, "h:940" + number, "h:950" + number, Peer.State.SERVING);
  }

  private static RegisterPeer register(String name, String address) {
    return new RegisterPeer(name, PLACE, address, "h:9600", false);
  }

  private static RemovePeer remove(String name, String... up) {
    return new RemovePeer(ADMIN, name, false, new VoterLiveness(List.of(up), List.of(up)));
  }

  private Peer.State state(String name) {
    return root.get(Peer.key(name)).orElseThrow().state();
  }

  private void seed(int servers) {
    done(new SeedPeers(Stream.iterate(1, i -> i + 1).limit(servers).map(i -> peer(i)).toList()));
  }

  @Test
  void theFirstOnesAreWrittenDownOnce() {
    rejected(ErrorCode.NOT_PERMITTED, register("m4", "h:9404"));
    seed(3);
    long version = root.get(MapVersion.singletonKey()).orElseThrow().version();
    done(new SeedPeers(List.of(peer(8), peer(9))));
    assertEquals(3, root.scan(Peer.all(), 10).size());
    assertEquals(version, root.get(MapVersion.singletonKey()).orElseThrow().version());
  }

  @Test
  void aNewOneIsTakenInOnceAndKeepsItsAddress() {
    seed(3);
    done(register("m4", "h:9404"));
    done(register("m4", "h:9404"));
    assertEquals(Peer.State.SERVING, state("m4"));
    done(new RegisterPeer("m4", new Node.Location("b", "r9"), "h:9404", "h:9700", false));
    assertEquals("b", root.get(Peer.key("m4")).orElseThrow().location().site());
    String reason = rejected(ErrorCode.ALREADY_EXISTS, register("m4", "h:9999"));
    assertTrue(reason.contains("h:9404"), reason);
    rejected(ErrorCode.ALREADY_EXISTS, register("m5", "h:9404"));
    rejected(ErrorCode.ALREADY_EXISTS, register("m5", "h:9401"));
  }

  @Test
  void namesOfOtherNodesAndMoreThanNineVotersAreRefused() {
    seed(8);
    done(new RegisterNode("s1", Role.STORAGE, PLACE, "h:1", new Node.Space(10, 10)));
    rejected(ErrorCode.ALREADY_EXISTS, register("s1", "h:2"));
    done(register("m9", "h:9409"));
    rejected(ErrorCode.NOT_PERMITTED, register("m10", "h:9410"));
    done(new RegisterPeer("m10", PLACE, "h:9410", "h:9600", true));
    rejected(ErrorCode.NOT_PERMITTED, vote("m10", true));
  }

  @Test
  void leavingEndsOnceItIsOutOfEveryGroupAndNeitherNameNorAddressComesBack() {
    seed(3);
    rejected(ErrorCode.NOT_PERMITTED, new CompletePeerRemoval("m1"));
    done(remove("m1", "m1", "m2", "m3"));
    assertEquals(Peer.State.LEAVING, state("m1"));
    done(remove("m1", "m2", "m3")); // asked again while it leaves, though it has stopped by now
    done(register("m1", "h:9401"));
    assertEquals(Peer.State.LEAVING, state("m1"));
    done(new CompletePeerRemoval("m1"));
    done(new CompletePeerRemoval("m1"));
    assertEquals(Peer.State.REMOVED, state("m1"));
    rejected(ErrorCode.NOT_FOUND, remove("m1", "m2", "m3"));
    rejected(ErrorCode.ROLE_REFUSED, register("m1", "h:9401"));
    String reason = rejected(ErrorCode.ALREADY_EXISTS, register("m4", "h:9401"));
    assertTrue(reason.contains("another port"), reason);
    byte[] hash = new byte[32];
    rejected(ErrorCode.ALREADY_EXISTS, new CreateToken(ADMIN, hash, Role.METADATA, "m1", PLACE, 1));
    done(new CreateToken(ADMIN, hash, Role.METADATA, "m4", PLACE, 1));
    done(new CreateToken(ADMIN, hash, Role.METADATA, "m2", PLACE, 1)); // a new certificate
  }

  @Test
  void noneMayGoWithoutWhomTooFewAnswer() {
    seed(3);
    String reason = rejected(ErrorCode.NOT_PERMITTED, remove("m1", "m1", "m2"));
    assertTrue(reason.contains("2 must answer"), reason);
    reason = rejected(ErrorCode.NOT_PERMITTED, remove("m3", "m1", "m2"));
    assertTrue(reason.contains("--lost"), reason);
    done(
        new RemovePeer(
            ADMIN, "m3", true, new VoterLiveness(List.of("m1", "m2"), List.of("m1", "m2", "m3"))));
    done(remove("m2", "m1", "m2"));
    reason = rejected(ErrorCode.NOT_PERMITTED, remove("m1", "m1"));
    assertTrue(reason.contains("last metadata server"), reason);
  }

  @Test
  void whoDoesNotVoteYetReplacesNobody() {
    seed(1);
    done(register("m2", "h:9402"));
    VoterLiveness joining = new VoterLiveness(List.of("m1", "m2"), List.of("m1"));
    rejected(ErrorCode.NOT_PERMITTED, new RemovePeer(ADMIN, "m1", false, joining));
    done(remove("m1", "m1", "m2"));
  }

  @Test
  void onlyAdministratorsRemove() {
    seed(3);
    VoterLiveness all = new VoterLiveness(List.of("m1", "m2", "m3"), List.of("m2", "m3"));
    rejected(ErrorCode.NOT_PERMITTED, new RemovePeer(ALICE, "m1", false, all));
  }

  @Test
  void aLearnerCountsForNothingUntilItGetsAVote() {
    seed(3);
    done(new RegisterPeer("m4", PLACE, "h:9404", "h:9600", true));
    assertEquals(Peer.State.LEARNING, state("m4"));
    done(register("m4", "h:9404")); // its configuration says nothing of it any more
    assertEquals(Peer.State.LEARNING, state("m4"));
    rejected(ErrorCode.NOT_PERMITTED, remove("m1", "m1", "m2", "m4"));
    done(vote("m4", true));
    assertEquals(Peer.State.PROMOTED, state("m4"));
    done(vote("m4", true));
    done(remove("m1", "m1", "m2", "m3", "m4"));
    rejected(ErrorCode.NOT_PERMITTED, vote("m1", false, "m2", "m3", "m4"));
  }

  @Test
  void noneLosesTheVoteThatTheOthersNeed() {
    seed(3);
    rejected(ErrorCode.NOT_PERMITTED, vote("m1", false, "m1", "m2"));
    done(vote("m1", false, "m1", "m2", "m3"));
    assertEquals(Peer.State.LEARNING, state("m1"));
    done(remove("m1", "m1")); // nobody needs it
    rejected(ErrorCode.NOT_FOUND, vote("m9", true));
    VoterLiveness all = new VoterLiveness(List.of("m2", "m3"), List.of("m2", "m3"));
    rejected(ErrorCode.NOT_PERMITTED, new SetPeerVote(ALICE, "m2", false, all));
  }

  private static SetPeerVote vote(String name, boolean votes, String... up) {
    return new SetPeerVote(ADMIN, name, votes, new VoterLiveness(List.of(up), List.of(up)));
  }

  private static CreateNamespace withOwnGroup(String name, String... up) {
    Optional<VoterLiveness> seen = Optional.of(new VoterLiveness(List.of(up), List.of(up)));
    return new CreateNamespace(
        ADMIN, name, "", "", 0, new Namespace.Policy(0, 0, 0, 0), Scene.KEY, seen);
  }

  private static UpdateNamespace voters(String... names) {
    List<String> up = List.of("m1", "m2", "m3", "m4");
    return new UpdateNamespace(
        ADMIN,
        List.of("lake"),
        NamespaceUpdate.builder().voters(List.of(names)).build(),
        new VoterLiveness(up, up));
  }

  @Test
  void theFormatLevelRisesWhenEveryServerOfTheRowsSupportsIt() {
    done(new Bootstrap("home", 7, FormatLevel.INITIAL, 1, List.of(), "admin"));
    seed(2);
    rejected(ErrorCode.NOT_PERMITTED, new FinalizeUpgrade(ADMIN, Map.of("metadata/m1", 2)));
    Map<String, Integer> both = Map.of("metadata/m1", 2, "metadata/m2", 2);
    rejected(ErrorCode.NOT_PERMITTED, new FinalizeUpgrade(Scene.ALICE, both));
    assertEquals(1, root.get(ClusterIdentity.singletonKey()).orElseThrow().formatLevel());
    done(new FinalizeUpgrade(ADMIN, both));
    done(new FinalizeUpgrade(ADMIN, Map.of("metadata/m1", 1, "metadata/m2", 1)));
    assertEquals(2, root.get(ClusterIdentity.singletonKey()).orElseThrow().formatLevel());
  }

  @Test
  void groupsAreFoundedByAMajorityAndAreNotMany() {
    done(new Bootstrap("home", 7, FormatLevel.NEWEST, 2, List.of(), "admin"));
    seed(3);
    rejected(ErrorCode.NOT_PERMITTED, withOwnGroup("lake", "m1"));
    for (int id = 1; id <= MetadataGroups.MAX_DEDICATED; id++) {
      done(withOwnGroup("n" + id, "m1", "m2"));
      assertEquals(2 + id, root.get(Namespace.key(id)).orElseThrow().group());
    }
    assertEquals(3, root.get(MetadataGroup.key(3)).orElseThrow().initialVoters().size());
    rejected(ErrorCode.NOT_PERMITTED, withOwnGroup("lake", "m1", "m2"));
  }

  @Test
  void aHomeIsASiteThatAVoterHasTold() {
    done(new Bootstrap("home", 7, FormatLevel.NEWEST, 1, List.of(), "admin"));
    Peer silent = new Peer("m2", new Node.Location("", ""), "h:9402", "h:9502", Peer.State.SERVING);
    done(new SeedPeers(List.of(peer(1), silent)));
    done(withOwnGroup("lake", "m1", "m2"));
    UpdateNamespace home =
        NamespaceUpdates.of(ADMIN, "lake", NamespaceUpdate.builder().leaderSite("b"));
    assertTrue(
        rejected(ErrorCode.INVALID_ARGUMENT, home)
            .endsWith("a, unknown (m2 has not reported yet)"));
    done(new RegisterPeer("m2", new Node.Location("b", "r1"), "h:9402", "h:9502", false));
    done(home);
  }

  @Test
  void votersOfAGroupAreEnoughAndThereAndStay() {
    done(new Bootstrap("home", 7, FormatLevel.NEWEST, 1, List.of(), "admin"));
    seed(5);
    done(withOwnGroup("lake", "m1", "m2", "m3"));
    rejected(ErrorCode.INVALID_ARGUMENT, voters("m1", "m2", "m2"));
    rejected(ErrorCode.NOT_FOUND, voters("m1", "m2", "m9"));
    rejected(ErrorCode.NOT_PERMITTED, voters("m1", "m2", "m5"));
    done(voters("m1", "m2", "m4"));
    RemovePeer removal = remove("m4", "m1", "m2", "m3", "m4");
    assertTrue(rejected(ErrorCode.NOT_PERMITTED, removal).contains("/lake"));
    done(voters());
    done(removal);
    rejected(ErrorCode.NOT_PERMITTED, voters("m1", "m2", "m4"));
  }
}
