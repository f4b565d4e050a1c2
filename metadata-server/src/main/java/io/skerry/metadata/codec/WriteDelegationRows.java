package io.skerry.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.session.UsedInodes;
import io.skerry.metadata.model.session.WriteDelegation;
import io.skerry.metadata.model.session.WriteDelegations;
import io.skerry.proto.stored.UsedInodesRow;
import io.skerry.proto.stored.WriteDelegationsRow;
import java.math.BigInteger;

/// Converts the rows of write delegations to and from protobuf.
final class WriteDelegationRows {
  private WriteDelegationRows() {}

  static MessageLite message(WriteDelegations r) {
    var row = WriteDelegationsRow.newBuilder().setNamespace(r.namespace());
    for (WriteDelegation it : r.held()) {
      var held =
          row.addHeldBuilder()
              .setSession(it.session())
              .setPrincipal(it.principal())
              .setClient(it.client())
              .addAllAncestors(it.ancestors());
      for (WriteDelegation.Range range : it.ranges()) {
        held.addRangesBuilder().setFirst(range.first()).setCount(range.count());
      }
    }
    return row.build();
  }

  static MessageLite message(UsedInodes r) {
    return UsedInodesRow.newBuilder()
        .setNamespace(r.namespace())
        .setDelegation(r.delegation())
        .setPage(r.page())
        .setBits(ByteString.copyFrom(r.bits().toByteArray()))
        .build();
  }

  static WriteDelegations delegations(WriteDelegationsRow r) {
    return new WriteDelegations(
        r.getNamespace(), r.getHeldList().stream().map(WriteDelegationRows::delegation).toList());
  }

  private static WriteDelegation delegation(WriteDelegationsRow.Delegation r) {
    return new WriteDelegation(
        r.getSession(),
        r.getPrincipal(),
        r.getClient(),
        r.getRangesList().stream()
            .map(it -> new WriteDelegation.Range(it.getFirst(), it.getCount()))
            .toList(),
        r.getAncestorsList());
  }

  static UsedInodes usedInodes(UsedInodesRow r) {
    return new UsedInodes(
        r.getNamespace(),
        r.getDelegation(),
        r.getPage(),
        new BigInteger(1, r.getBits().toByteArray()));
  }
}
