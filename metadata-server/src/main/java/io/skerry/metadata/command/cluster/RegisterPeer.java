package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.alreadyExists;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;

/// Registers a metadata server as a desired member of every metadata group. Registering again with
/// the same name and address updates the other fields, except for `learner`.
///
/// The name and address of a removed server cannot be reused. A deposed leader that is unaware of
/// its successor still counts responses from that address, so they must never come from a server
/// that has made no commitment to the current leader.
///
/// @param learner whether a new server joins as a learner
public record RegisterPeer(
    String name,
    Node.Location location,
    String address,
    String joinAddress,
    boolean learner,
    boolean tieBreaker)
    implements Command {
  /// Limited because a leader replicates its log to every server.
  static final int MAX_PEERS = 64;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    AccountName.requireAccount(name);
    List<Peer> all = state.scanAll(Peer.all());
    requireSeeded(all);
    Optional<Peer> existing = state.get(Peer.key(name));
    if (existing.isPresent()) {
      requireSameServer(existing.get());
      Peer updated =
          new Peer(name, location, address, joinAddress, existing.get().state(), tieBreaker);
      if (!updated.equals(existing.get())) {
        state.put(updated);
      }
      return Outcome.done();
    }
    requireCanJoin(state, all);
    Peer.State desiredState = learner ? Peer.State.LEARNING : Peer.State.SERVING;
    state.put(new Peer(name, location, address, joinAddress, desiredState, tieBreaker));
    MapVersions.bump(state);
    return Outcome.done();
  }

  /// {@link SeedPeers} writes only to an empty table, so it must run first.
  static void requireSeeded(List<Peer> rows) throws RejectedException {
    if (rows.isEmpty()) {
      throw notPermitted("The cluster has not recorded its initial metadata servers yet");
    }
  }

  private void requireSameServer(Peer existing) throws RejectedException {
    if (!existing.isMember()) {
      throw new RejectedException(
          ErrorCode.ROLE_REFUSED,
          "Metadata server " + name + " was removed from the cluster; join under another name");
    }
    if (!existing.address().equals(address)) {
      throw alreadyExists(
          ("Metadata server %s is registered at %s, not %s, and its address cannot change; restore"
                  + " the address, or remove the server and join a new one")
              .formatted(name, existing.address(), address));
    }
  }

  private void requireCanJoin(Overlay state, List<Peer> all) throws RejectedException {
    for (Peer other : all) {
      if (other.address().equals(address)) {
        throw alreadyExists(
            other.isMember()
                ? "Address %s is in use by metadata server %s".formatted(address, other.name())
                : ("Address %s belonged to removed metadata server %s and cannot be reused; choose"
                        + " another port")
                    .formatted(address, other.name()));
      }
    }
    boolean nameInUse =
        state.scanAll(Node.all()).stream().anyMatch(node -> node.name().equals(name));
    if (nameInUse) {
      throw alreadyExists("Another node is already named " + name);
    }
    if (all.stream().filter(Peer::isMember).count() >= MAX_PEERS) {
      throw notPermitted(
          "The limit of " + MAX_PEERS + " metadata servers has been reached; remove one first");
    }
    if (!learner) {
      VoterLiveness.requireBelowVoterLimit(all);
    }
  }
}
