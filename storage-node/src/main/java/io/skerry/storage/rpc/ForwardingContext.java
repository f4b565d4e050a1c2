package io.skerry.storage.rpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.RelayTarget;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.types.Role;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.storage.transfer.PeerChannels;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.marshal.BulkMethods;
import io.skerry.transport.security.ServerNames;

/// The way to other storage nodes for what writers want passed on.
///
/// @param stalls gives members up that take nothing, before the writer gives this node up
public record ForwardingContext(PeerChannels channels, StalledStreamMonitor stalls) {
  private static final int ON_READY_BYTES = 512 * 1024;

  /// @throws IllegalArgumentException if the address cannot be one
  ClientCall<BulkMessage<WriteFrame>, Receipt> call(RelayTarget target) {
    return channels
        .channel(target.getAddress(), ServerNames.ofNode(Role.STORAGE, target.getName()))
        .newCall(BulkMethods.write(), CallOptions.DEFAULT.withOnReadyThreshold(ON_READY_BYTES));
  }
}
