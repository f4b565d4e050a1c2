package io.skerry.metadata.command.delegation;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.session.WriteDelegation;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.WriteDelegationId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.List;

/// Adds inode IDs to a write delegation. Outcome: the first inode ID, the delegation's ID.
///
/// @param delegation with ID 0, a new delegation is granted to its session
/// @param client identifies the holder's reads
public record ReserveInodes(Caller caller, WriteDelegationId delegation, long client, int count)
    implements ClientCommand.FileChange {
  public static final int MAX_COUNT = 65_536;
  static final int MAX_RANGES = 24;
  static final int MAX_PER_NAMESPACE = 256;
  static final int MAX_PER_PRINCIPAL = 128;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (count < 1 || count > MAX_COUNT) {
      throw RejectedException.invalid("A request can reserve 1 to " + MAX_COUNT + " inode IDs");
    }
    long last = state.allocate(Counter.Kind.INODE, delegation.namespace(), count);
    // The other half is left to ordinary creates, however many reservations are wasted.
    if (last > InodeId.MAX_NUMBER / 2) {
      throw limit("The namespace has too few inode IDs left for write delegations");
    }
    var range = new WriteDelegation.Range(last - count + 1, count);
    WriteDelegation held =
        delegation.id() == 0
            ? grant(state, range)
            : WriteDelegationRules.require(state, delegation).plusRange(range);
    if (held.ranges().size() > MAX_RANGES) {
      throw limit("The write delegation cannot reserve more inode IDs");
    }
    WriteDelegationRules.put(state, delegation.namespace(), held);
    return Outcome.done(range.first(), held.id());
  }

  private WriteDelegation grant(Overlay state, WriteDelegation.Range range)
      throws RejectedException {
    List<WriteDelegation> held = state.writeDelegations(delegation.namespace());
    long own = held.stream().filter(it -> it.principal().equals(caller.principal())).count();
    if (held.size() >= MAX_PER_NAMESPACE || own >= MAX_PER_PRINCIPAL) {
      throw limit("Too many write delegations are held in the namespace");
    }
    return new WriteDelegation(
        delegation.session(), caller.principal(), client, List.of(range), List.of());
  }

  private static RejectedException limit(String message) {
    return new RejectedException(ErrorCode.TOO_MANY_LOCKS, message);
  }
}
